//! The built-in products, each of which is parsed only when a scenario names it.

use hadr_scenario::syntax::problem::File;
use hadr_scenario::syntax::tree::Node;
use hadr_scenario::syntax::yaml;
use hadr_scenario::{PRODUCTS, PRODUCTS_YAML, Problems};

#[test]
fn each_product_is_valid_and_reads_as_in_the_whole_file() {
    let problems = &mut Problems::default();
    let file = yaml::read(File::Products, PRODUCTS_YAML, problems).expect("valid YAML");
    assert_eq!(problems.errors(), 0);
    assert_eq!(file.children().flat_map(Node::entries).count(), PRODUCTS.len());
    for product in PRODUCTS.iter() {
        assert_eq!(Some(&product.read(problems)), file.descend(&[product.section, product.name]));
        assert_eq!(product.has_profile(), product.section == "failover");
    }
}
