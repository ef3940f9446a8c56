//! How imported AWS resources keep their data, where they run, and how they heal.

use super::support::{assert_entry, assert_warns, from_json, from_resources, recovery, resource, state, study, warns};
use crate::support::{assert_omits, figure};
use hadr::Report;
use hadr::import::{Imported, import};
use hadr::results::Metric;
use serde_json::{Value, json};

const ZONE_REPAIR: f64 = 4.0 * 3600.0;
const FIRE: &str = "incidents: {fire: {destroy: eu-north-1a}, flood: {destroy: eu-north-1}}";

/// Imports the resources together with the subnets `a`, `b` and `c`.
fn in_network(resources: &[Value]) -> Imported {
    let subnet = |name| resource("subnet", name, json!({"availability_zone": format!("eu-north-1{name}")}));
    from_resources(&[&["a", "b", "c"].map(subnet), resources].concat())
}

/// A load balancer in front of the target group `group`.
fn balancer(kind: &str, subnets: &[&str], action: Value) -> Vec<Value> {
    vec![
        resource("lb", "front", json!({"load_balancer_type": kind, "subnets": subnets})),
        resource("lb_listener", "http", json!({"load_balancer_arn": "front", "default_action": [action]})),
        resource("lb_target_group", "group", json!({})),
    ]
}

fn servers(name: &str, count: usize, subnets: &[&str], group: &str) -> Value {
    let values = json!({"desired_capacity": count, "vpc_zone_identifier": subnets, "target_group_arns": [group]});
    resource("autoscaling_group", name, values)
}

fn data_loss(report: &Report, incident: &str) -> f64 {
    figure(report, incident, "sales-db", Metric::DataLost)
}

fn aurora(name: &str) -> [Value; 2] {
    let cluster =
        json!({"cluster_identifier": name, "global_cluster_identifier": "world", "backup_retention_period": 2});
    let writer = json!({"cluster_identifier": name, "availability_zone": "eu-north-1a", "writer": true});
    [resource("rds_cluster", name, cluster), resource("rds_cluster_instance", "writer", writer)]
}

#[test]
fn regional_storage_survives_a_zone() {
    let report = study(&in_network(&aurora("sales")), FIRE);
    assert_eq!(data_loss(&report, "fire"), 0.0);
    assert_eq!(recovery(&report, "leader sales-db/1", "sales-db-users"), 600.0);

    let database =
        resource("db_instance", "sales", json!({"availability_zone": "eu-north-1a", "backup_retention_period": 2}));
    let report = study(&in_network(std::slice::from_ref(&database)), FIRE);
    // Half the interval of the logs; then 15 min to notice and decide, and 4 h to restore.
    assert_eq!(
        (data_loss(&report, "fire"), recovery(&report, "fire", "sales-db-users")),
        (150.0, 900.0 + 4.0 * 3600.0)
    );

    let far = json!({"region": "eu-west-3", "source_db_instance_arn": "sales"});
    let replicated = in_network(&[database, resource("db_instance_automated_backups_replication", "far", far)]);
    assert_eq!(data_loss(&study(&replicated, FIRE), "flood"), 900.0);
}

#[test]
fn a_headless_cluster_still_replicates() {
    let headless = resource("rds_cluster", "far", json!({"region": "eu-west-3", "global_cluster_identifier": "world"}));
    let report = study(&in_network(&[&aurora("sales")[..], &[headless]].concat()), FIRE);
    assert_eq!((data_loss(&report, "flood"), recovery(&report, "flood", "sales-db-users")), (1.0, 900.0 + 600.0));
}

#[test]
fn node_groups_give_the_size_and_zones_of_a_cache() {
    let shard = json!({"primary_availability_zone": "eu-north-1c", "replica_availability_zones": ["eu-north-1a"]});
    let values =
        json!({"automatic_failover_enabled": true, "snapshot_retention_limit": 3, "node_group_configuration": [shard]});
    let imported = in_network(&[resource("elasticache_replication_group", "cache", values)]);
    assert_entry(&imported, "cache", &["in: [eu-north-1c, eu-north-1a]", "every: 1 day, keep: 3 days"]);
    assert_eq!(recovery(&study(&imported, ""), "zone eu-north-1c", "cache-users"), 30.0 + 5.0);
}

#[test]
fn a_load_balancer_works_only_in_its_enabled_zones() {
    for (kind, enabled) in [("network", &["b"][..]), ("application", &["b", "c"])] {
        let mut resources = balancer(kind, enabled, json!({"target_group_arn": "group"}));
        resources.push(servers("app", 2, &["a", "b"], "group"));
        assert_eq!(recovery(&study(&in_network(&resources), ""), "zone eu-north-1b", "app-users"), ZONE_REPAIR);
    }
}

#[test]
fn weights_divide_the_users() {
    let weighted = |weight: usize| {
        let groups = json!([{"arn": "group", "weight": 3}, {"arn": "trial", "weight": weight}]);
        let mut resources = balancer("application", &["a", "b"], json!({"forward": [{"target_group": groups}]}));
        resources.extend([servers("old", 2, &["a", "b"], "group"), servers("new", 1, &["a"], "trial")]);
        resources.push(resource("lb_target_group", "trial", json!({})));
        in_network(&resources)
    };
    assert_entry(&weighted(1), "old-users", &["rate: 75 requests/s"]);
    assert_entry(&weighted(1), "new-users", &["rate: 25 requests/s"]);
    assert_entry(&weighted(0), "old-users", &["rate: 100 requests/s"]);
    assert_eq!(weighted(0).unreached, ["new"]);
}

#[test]
fn weights_are_read_from_the_configuration_of_a_new_plan() {
    let to = |address: &str| json!({"references": [address]});
    let block = |group, weight: Value| json!({"arn": to(group), "weight": weight});
    let blocks = [
        block("aws_lb_target_group.old", json!({"constant_value": 5})),
        block("aws_lb_target_group.new", to("var.share")),
    ];
    let forward = |blocks: Value| json!([{"forward": [{"target_group": blocks}]}]);
    let mut all = vec![
        ("lb", "front", json!({}), json!({})),
        (
            "lb_listener",
            "http",
            json!({"default_action": forward(json!([{"weight": 0}, {"weight": 5}]))}),
            json!({"load_balancer_arn": to("aws_lb.front"), "default_action": forward(json!(blocks))}),
        ),
    ];
    for name in ["old", "new"] {
        all.push(("lb_target_group", name, json!({}), json!({})));
        all.push((
            "autoscaling_group",
            name,
            json!({}),
            json!({"target_group_arns": to(&format!("aws_lb_target_group.{name}"))}),
        ));
    }
    let mut plan =
        state(&Vec::from_iter(all.iter().map(|(kind, name, values, _)| resource(kind, name, values.clone()))));
    let config = |(kind, name, _, links): &(&str, &str, Value, Value)| {
        let kind = format!("aws_{kind}");
        json!({"type": kind, "name": name, "expressions": links})
    };
    plan["configuration"]["root_module"]["resources"] = all.iter().map(config).collect();
    assert_warns(&from_json(&plan), "`weight`");
    plan["variables"]["share"]["value"] = 0.into();
    assert_eq!(from_json(&plan).unreached, ["new"]);
}

#[test]
fn ecs_tasks_fail_with_their_servers() {
    let provider = json!({"name": "own", "auto_scaling_group_provider": [{"auto_scaling_group_arn": "hosts"}]});
    let strategy = json!([{"capacity_provider": "own"}]);
    let providers = |values| resource("ecs_cluster_capacity_providers", "list", values);
    for (service, link) in [
        (json!({"capacity_provider_strategy": strategy}), resource("ecs_cluster", "other", json!({}))),
        (
            json!({"cluster": "shop"}),
            providers(json!({"cluster_name": "shop", "default_capacity_provider_strategy": strategy})),
        ),
        (
            json!({"cluster": "shop", "launch_type": "EC2"}),
            providers(json!({"cluster_name": "shop", "capacity_providers": ["own"]})),
        ),
        (
            json!({"cluster": "arn:aws:ecs:eu-north-1:1:cluster/shop"}),
            resource("launch_template", "boot", json!({"user_data": "echo ECS_CLUSTER=shop >> /etc/ecs/ecs.config"})),
        ),
    ] {
        let hosts = json!({"desired_capacity": 1, "vpc_zone_identifier": ["a"], "launch_template": [{"id": "boot"}]});
        let mut tasks = resource("ecs_service", "app", service);
        tasks["values"]["desired_count"] = 3.into();
        let provider = resource("ecs_capacity_provider", "own", provider.clone());
        let imported = in_network(&[resource("autoscaling_group", "hosts", hosts), provider, link, tasks]);
        // The server is replaced, and then the tasks start.
        assert_eq!(recovery(&study(&imported, ""), "instance hosts/1", "app-users"), 300.0 + 20.0);
    }
    assert_warns(&in_network(&[resource("ecs_service", "app", json!({}))]), "servers that were not found");
}

#[test]
fn only_instances_that_are_alike_form_a_pool() {
    let instance = |key: &str, image: &str| {
        let mut instance = resource("instance", "host", json!({"id": key, "ami": image, "subnet_id": "a"}));
        instance["index"] = key.into();
        instance
    };
    let attachment =
        resource("lb_target_group_attachment", "link", json!({"target_group_arn": "group", "target_id": "edge"}));
    let group = resource("lb_target_group", "group", json!({}));
    let instances =
        [("app1", "app"), ("app2", "app"), ("edge", "app"), ("sql", "sql")].map(|(key, image)| instance(key, image));
    let imported = in_network(&[&instances[..], &[attachment, group]].concat());
    for (name, count) in [("host-app1", "instances: 2"), ("host-edge", "instances: 1"), ("host-sql", "instances: 1")] {
        assert_entry(&imported, name, &[count]);
    }
}

#[test]
fn an_instance_recovers_in_its_zone_unless_that_is_disabled() {
    let times = |setting| {
        let values = json!({"subnet_id": "a", "maintenance_options": [{"auto_recovery": setting}]});
        let report = study(&in_network(&[resource("instance", "app", values)]), "");
        ["instance app/1", "zone eu-north-1a"].map(|failure| recovery(&report, failure, "app-users").round())
    };
    assert_eq!(times("default"), [600.0, ZONE_REPAIR]);
    assert_eq!(times("disabled"), [21240.0, ZONE_REPAIR]);
}

#[test]
fn sizes_stay_within_the_range_of_their_autoscaler() {
    let target = |id: &str, min: usize| {
        resource("appautoscaling_target", &id[..4], json!({"resource_id": id, "min_capacity": min}))
    };
    let tasks = json!({"name": "app", "cluster": "shop", "desired_count": 0, "launch_type": "FARGATE"});
    let group = resource("autoscaling_group", "vms", json!({"desired_capacity": 9, "min_size": 1, "max_size": 5}));
    let others = [
        resource("ecs_service", "app", tasks),
        target("service/shop/app", 3),
        target("cluster:sales", 2),
        target("table/x", 1),
        group,
    ];
    let imported = in_network(&[&aurora("sales")[..], &others].concat());
    for (name, count) in [("app", "instances: 3"), ("sales-db", "instances: 3"), ("vms", "instances: 5")] {
        assert_entry(&imported, name, &[count]);
    }
    assert_eq!(imported.not_understood, ["aws_appautoscaling_target.tabl"]);
}

#[test]
fn only_the_data_sources_of_the_prior_state_are_read() {
    let mut subnet = resource("subnet", "found", json!({"availability_zone": "eu-north-1c"}));
    subnet["mode"] = "data".into();
    let module = json!({"address": "module.lookup", "resources": [subnet, resource("instance", "deleted", json!({}))]});
    let mut plan = state(&[servers("app", 2, &["found"], "")]);
    // Without the data source, one subnet is still one zone.
    assert_entry(&from_json(&plan), "app", &["in: eu-north-1a"]);
    plan["prior_state"]["values"]["root_module"]["child_modules"] = json!([module]);
    assert_entry(&from_json(&plan), "app", &["in: eu-north-1c"]);
    assert_omits(&from_json(&plan).scenario, &["deleted"]);
}

#[test]
fn a_collector_is_no_dependency() {
    let needs = |variable: &str| {
        let containers = json!([{"environment": [{"name": variable, "value": "http://10.0.0.9:4317"}]}]).to_string();
        let imported = in_network(&[
            resource("instance", "other", json!({"private_ip": "10.0.0.9"})),
            resource("ecs_task_definition", "task", json!({"container_definitions": containers})),
            resource("ecs_service", "app", json!({"task_definition": "task"})),
        ]);
        imported.scenario.contains("needs: other")
    };
    assert_eq!(["CATALOG_URL", "OTEL_EXPORTER_OTLP_ENDPOINT"].map(needs), [true, false]);
}

#[test]
fn a_partial_plan_is_refused_or_flagged() {
    let outcome = |key: &str, value: Value| {
        let mut plan = state(&[resource("instance", "app", json!({}))]);
        plan[key] = value;
        import(&[("plan", plan.to_string().as_bytes())])
    };
    assert!(outcome("errored", true.into()).unwrap_err().to_string().contains("`errored`"));
    assert!(outcome("format_version", "2.0".into()).unwrap_err().to_string().contains("`format_version`"));
    assert_warns(&outcome("complete", false.into()).unwrap(), "not `complete`");
    assert_eq!(outcome("format_version", "0.2".into()).unwrap(), outcome("format_version", "1.9".into()).unwrap());
}

/// A server in the subnet `private` of the VPC `net`, and a NAT gateway in another zone.
fn behind_nat(routing: &[Value]) -> Imported {
    let network = [
        resource("vpc", "net", json!({"main_route_table_id": "first", "default_route_table_id": "first"})),
        resource("subnet", "private", json!({"availability_zone": "eu-north-1b", "vpc_id": "net"})),
        resource("nat_gateway", "nat", json!({"subnet_id": "a"})),
        resource("instance", "web", json!({"subnet_id": "private"})),
    ];
    in_network(&[&network, routing].concat())
}

#[test]
fn a_subnet_without_an_association_uses_the_main_table_of_its_vpc() {
    let route = json!([{"nat_gateway_id": "nat"}]);
    let default = |vpc| resource("default_route_table", "default", json!({"vpc_id": vpc, "route": route}));
    let main =
        |table| resource("main_route_table_association", "main", json!({"vpc_id": "net", "route_table_id": table}));
    let out = resource("route_table", "out", json!({"route": route}));
    let closed = resource("route_table", "closed", json!({}));
    let association =
        resource("route_table_association", "own", json!({"subnet_id": "private", "route_table_id": "closed"}));
    for (routing, needs_nat) in [
        (vec![default(json!("net"))], true),
        (vec![default(Value::Null)], true),
        (vec![out.clone(), main("out")], true),
        (vec![resource("route", "out", json!({"route_table_id": "first", "nat_gateway_id": "nat"}))], true),
        (vec![out], false),
        (vec![default(json!("another"))], false),
        (vec![default(json!("net")), closed.clone(), main("closed")], false),
        (vec![default(json!("net")), closed, association], false),
    ] {
        let report = study(&behind_nat(&routing), "");
        let outage = figure(&report, "zone eu-north-1a", "web-users", Metric::TimeToRecover);
        assert_eq!(outage, if needs_nat { ZONE_REPAIR } else { 0.0 }, "{routing:?}");
    }
}

#[test]
fn a_new_plan_finds_the_main_table_by_its_references() {
    let blocks = [
        ("aws_vpc", "net", json!({})),
        ("aws_vpc", "other", json!({})),
        ("aws_subnet", "private", json!({"vpc_id": {"references": ["aws_vpc.net.id"]}})),
        ("aws_subnet", "apart", json!({"vpc_id": {"references": ["aws_vpc.other.id"]}})),
        ("aws_nat_gateway", "nat", json!({})),
        ("aws_instance", "web", json!({"subnet_id": {"references": ["aws_subnet.private.id"]}})),
        ("aws_instance", "lone", json!({"subnet_id": {"references": ["aws_subnet.apart.id"]}})),
        (
            "aws_default_route_table",
            "main",
            json!({
                "default_route_table_id": {"references": ["aws_vpc.net.default_route_table_id"]},
                "route": {"references": ["aws_nat_gateway.nat.id"]},
            }),
        ),
    ];
    let resources =
        blocks.map(|(kind, name, expressions)| json!({"type": kind, "name": name, "expressions": expressions}));
    let mut plan = state(&resources);
    plan["configuration"]["root_module"]["resources"] = json!(resources);
    let imported = from_json(&plan);
    assert_entry(&imported, "web", &["needs: nat"]);
    assert_eq!(imported.scenario.matches("needs: nat").count(), 1);
}

#[test]
fn an_alarm_recovers_an_instance_without_automatic_recovery() {
    let with = |action: &str, instance: &str, is_enabled: bool| {
        let alarm = json!({
            "alarm_actions": [format!("arn:aws:automate:eu-north-1:ec2:{action}")], "actions_enabled": is_enabled,
            "dimensions": {"InstanceId": instance}, "period": 60, "evaluation_periods": 2,
        });
        let server = json!({"subnet_id": "a", "maintenance_options": [{"auto_recovery": "disabled"}]});
        in_network(&[resource("instance", "web", server), resource("cloudwatch_metric_alarm", "watch", alarm)])
    };
    assert_eq!(recovery(&study(&with("recover", "web", true), ""), "instance web/1", "web-users"), 120.0 + 600.0);
    assert_omits(&with("recover", "web", false).scenario, &["replaced_after"]);
    for imported in [with("reboot", "web", true), with("recover", "another", true)] {
        assert_omits(&imported.scenario, &["replaced_after"]);
        assert_eq!(imported.not_understood, ["aws_cloudwatch_metric_alarm.watch"]);
    }
}

#[test]
fn aurora_keeps_backups_for_a_day_at_least() {
    let imported = in_network(&[
        resource("rds_cluster", "stock", json!({})),
        resource("rds_cluster_instance", "writer", json!({"cluster_identifier": "stock"})),
    ]);
    assert_entry(&imported, "stock-db", &["every: 5 min, keep: 1 day"]);
}

#[test]
fn an_alarm_recovers_only_if_a_failed_system_check_sets_it_off() {
    let with = |changes: &Value| {
        let mut alarm = json!({
            "alarm_actions": ["arn:aws:automate:eu-north-1:ec2:recover"], "dimensions": {"InstanceId": "web"},
            "namespace": "AWS/EC2", "metric_name": "StatusCheckFailed_System", "statistic": "Maximum", "period": 300,
            "evaluation_periods": 1, "comparison_operator": "GreaterThanThreshold", "threshold": 0,
        });
        alarm.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        let server = json!({"subnet_id": "a", "maintenance_options": [{"auto_recovery": "disabled"}]});
        in_network(&[resource("instance", "web", server), resource("cloudwatch_metric_alarm", "watch", alarm)])
    };
    let at_least = "GreaterThanOrEqualToThreshold";
    for (changes, recovers) in [
        (json!({}), true),
        (json!({"threshold": 0.99}), true),
        (json!({"threshold": 1}), false),
        (json!({"threshold": 1, "comparison_operator": at_least}), true),
        (json!({"threshold": 2, "comparison_operator": at_least}), false),
        // It is always on, so a failure changes nothing.
        (json!({"comparison_operator": at_least}), false),
        (json!({"threshold": 1, "comparison_operator": "LessThanThreshold"}), false),
        (json!({"threshold": 4, "statistic": "Sum"}), true),
        (json!({"threshold": 5, "statistic": "Sum"}), false),
        (json!({"statistic": "SampleCount"}), false),
        (json!({"metric_name": "StatusCheckFailed_Instance"}), false),
        (json!({"namespace": "CWAgent"}), false),
        (json!({"dimensions": {"InstanceId": "web", "ImageId": "image"}}), false),
    ] {
        let imported = with(&changes);
        assert_eq!(imported.scenario.contains("replaced_after: 15 min"), recovers, "{changes}");
        assert_eq!(warns(&imported, "recover nothing"), !recovers, "{changes}");
        assert!(!warns(&imported, "threshold of these alarms is unknown"), "{changes}");
    }
    assert_warns(&with(&json!({"threshold": null})), "threshold of these alarms is unknown");
}

#[test]
fn a_route_to_a_nat_gateway_outside_the_input_gives_a_warning() {
    let table = |routes: Value| resource("route_table", "out", json!({"route": routes}));
    let to = |gateway: &str| json!({"nat_gateway_id": gateway});
    for (routing, is_missing) in [
        (table(json!([to("nat-far")])), true),
        (table(json!([to("nat"), to("nat-far")])), true),
        (resource("default_route_table", "out", json!({"route": [to("nat-far")]})), true),
        (resource("route", "out", to("nat-far")), true),
        (resource("route", "out", json!({"gateway_id": "nat-far"})), true),
        (table(json!([to("nat"), to("nat")])), false),
        (table(json!([{"nat_gateway_id": "", "gateway_id": "igw-1"}])), false),
    ] {
        let imported = behind_nat(std::slice::from_ref(&routing));
        assert_eq!(warns(&imported, "NAT gateway that is not in the input"), is_missing, "{routing}");
        assert!(!warns(&imported, "several NAT gateways"), "{routing}");
    }
    let second = resource("nat_gateway", "second", json!({"subnet_id": "b"}));
    assert_warns(&behind_nat(&[second, table(json!([to("nat"), to("second")]))]), "several NAT gateways");

    let mut plan = state(&[resource("instance", "web", json!({})), resource("route", "out", json!({}))]);
    let expressions = json!({"nat_gateway_id": {"references": ["var.gateway"]}});
    plan["configuration"]["root_module"]["resources"] =
        json!([{"type": "aws_route", "name": "out", "expressions": expressions}]);
    assert_warns(&from_json(&plan), "manages it: aws_route.out");
}

#[test]
fn an_aws_endpoint_outside_the_input_gives_a_warning() {
    const UNKNOWN: &str = "AWS endpoint that matches no resource";
    let far = "far.c1.eu-north-1.rds.amazonaws.com";
    for (host, is_missing) in [
        (far, true),
        ("far.c1.ng.0001.eun1.cache.amazonaws.com:6379", true),
        ("https://FAR.eu-north-1.es.amazonaws.com/", true),
        ("far-1.elb.eu-north-1.amazonaws.com", true),
        ("far.c1.rds.cn-north-1.amazonaws.com.cn", true),
        ("alias.shop.test", true),
        ("own.c1.eu-north-1.rds.amazonaws.com:5432", false),
        ("rds.eu-north-1.amazonaws.com", false),
        ("1.dkr.ecr.eu-north-1.amazonaws.com/shop", false),
    ] {
        let imported = in_network(&[
            resource("db_instance", "own", json!({"address": "own.c1.eu-north-1.rds.amazonaws.com"})),
            resource("route53_record", "alias", json!({"name": "alias.shop.test", "records": [far]})),
            resource("instance", "web", json!({"user_data": format!("STORE={host}")})),
        ]);
        assert_eq!(warns(&imported, UNKNOWN), is_missing, "{host}");
        assert!(!format!("{imported:?}").contains("amazonaws"), "{host}");
    }

    let mut found = resource("db_instance", "far", json!({}));
    found["mode"] = "data".into();
    let mut plan = state(&[resource("instance", "web", json!({})), found]);
    let expressions = json!({"user_data": {"references": ["data.aws_db_instance.far.address"]}});
    plan["configuration"]["root_module"]["resources"] =
        json!([{"type": "aws_instance", "name": "web", "expressions": expressions}]);
    assert_warns(&from_json(&plan), UNKNOWN);
}

#[test]
fn an_alarm_with_either_recover_action_waits_only_for_its_datapoints() {
    let server = resource("instance", "web", json!({"maintenance_options": [{"auto_recovery": "disabled"}]}));
    for action in ["automate:eu-north-1:ec2:recover", "swf:eu-north-1:1:action/actions/AWS_EC2.InstanceId.Recover/1.0"]
    {
        let alarm = json!({
            "alarm_actions": [format!("arn:aws:{action}")], "dimensions": {"InstanceId": "web"},
            "period": 120, "evaluation_periods": 9, "datapoints_to_alarm": 2,
        });
        let imported = from_resources(&[server.clone(), resource("cloudwatch_metric_alarm", "check", alarm)]);
        // Two periods, and 10 min for the recovery.
        assert_entry(&imported, "web", &["replaced_after: 14 min"]);
    }
}
