//! The areas, lines and dots of a drawing, as the shapes that a user would draw: rectangles, ovals, straight lines,
//! and freeforms for the rest.

use super::frame::{Frame, Placement, Point};
use super::theme::fill;
use super::tree::Ids;
use crate::chart::shape::Shape;
use plotters::style::RGBColor;
use quick_xml::escape::escape;

/// The longest dash of a dashed line, and the longest gap between two dashes, in pixels.
const DASH: f64 = 12.0;
const GAP: f64 = 6.0;

/// Returns the group of all shapes but the texts, with its alternative text. Returns `None` without such shapes.
pub(super) fn group(shapes: &[Shape], description: &str, placement: Placement, ids: &mut Ids) -> Option<String> {
    let graphics = gather(shapes);
    let frame = graphics.iter().map(Graphic::frame).reduce(Frame::union)?;
    let [offset, extent] = [placement.offset(frame), placement.extent(frame)];
    let mut group = format!(
        "<p:grpSp><p:nvGrpSpPr><p:cNvPr id=\"{}\" name=\"Chart\" descr=\"{}\"/><p:cNvGrpSpPr/><p:nvPr/></p:nvGrpSpPr>\
         <p:grpSpPr><a:xfrm><a:off {offset}/><a:ext {extent}/><a:chOff {offset}/><a:chExt {extent}/></a:xfrm>\
         </p:grpSpPr>\n",
        ids.take(),
        escape(description)
    );
    for graphic in &graphics {
        group += &graphic.shape(ids.take(), placement);
    }
    Some(group + "</p:grpSp>\n")
}

struct Graphic {
    kind: Kind,
    /// Those of an oval are two corners of its frame.
    points: Vec<Point>,
    color: RGBColor,
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Area,
    Oval,
    Line { width: f64, is_dashed: bool },
}

/// A drawing has a line for each dash, and these become one dashed line.
fn gather(shapes: &[Shape]) -> Vec<Graphic> {
    let mut graphics: Vec<Graphic> = Vec::new();
    for shape in shapes {
        let (kind, points, color) = match shape {
            Shape::Area(points, color) if points.len() > 2 => (Kind::Area, points.clone(), *color),
            Shape::Line(points, width, color) if points.len() > 1 => {
                (Kind::Line { width: *width, is_dashed: false }, without_waypoints(points), *color)
            }
            Shape::Dot((x, y), radius, color) => {
                (Kind::Oval, vec![(x - radius, y - radius), (x + radius, y + radius)], *color)
            }
            _ => continue,
        };
        let next = Graphic { kind, points, color };
        if !graphics.last_mut().is_some_and(|last| last.add_dash(&next)) {
            graphics.push(next);
        }
    }
    graphics
}

/// Leaves out the points at which a line goes straight on.
fn without_waypoints(points: &[Point]) -> Vec<Point> {
    let mut kept = Vec::new();
    for &point in points {
        if let [.., before, last] = kept[..]
            && is_straight(&[before, last, point])
        {
            kept.pop();
        }
        kept.push(point);
    }
    kept
}

/// Whether the points follow each other on a straight line.
fn is_straight(points: &[Point]) -> bool {
    let length: f64 = points.array_windows().map(|[from, to]| distance(*from, *to)).sum();
    length - distance(points[0], points[points.len() - 1]) < 1e-6
}

fn distance(from: Point, to: Point) -> f64 {
    // Unlike `hypot`, a square root is the same on every platform.
    let [across, down] = [to.0 - from.0, to.1 - from.1];
    (across * across + down * down).sqrt()
}

impl Graphic {
    /// Extends this line if the `next` one is a further dash of it. Returns whether it is.
    fn add_dash(&mut self, next: &Self) -> bool {
        let Kind::Line { width, is_dashed } = self.kind else { return false };
        let (&[start, end], &[from, to]) = (&self.points[..], &next.points[..]) else { return false };
        let has_same_pen = next.kind == Kind::Line { width, is_dashed: false } && next.color == self.color;
        let are_dashes = (is_dashed || distance(start, end) <= DASH) && distance(from, to) <= DASH;
        let follows = end != from && distance(end, from) <= GAP && is_straight(&[start, end, from, to]);
        if !(has_same_pen && are_dashes && follows) {
            return false;
        }
        self.kind = Kind::Line { width, is_dashed: true };
        self.points[1] = to;
        true
    }

    fn frame(&self) -> Frame {
        Frame::around(&self.points)
    }

    fn shape(&self, id: usize, placement: Placement) -> String {
        let preset = |name: &str| format!(r#"<a:prstGeom prst="{name}"><a:avLst/></a:prstGeom>"#);
        let (name, geometry) = match self.kind {
            Kind::Line { .. } if self.points.len() == 2 => return self.connector(id, &preset("line"), placement),
            Kind::Oval => ("Oval", preset("ellipse")),
            Kind::Area if self.is_rectangle() => ("Rectangle", preset("rect")),
            Kind::Area | Kind::Line { .. } => ("Freeform", self.path(placement)),
        };
        format!(
            "<p:sp><p:nvSpPr><p:cNvPr id=\"{id}\" name=\"{name} {id}\"/><p:cNvSpPr/><p:nvPr/></p:nvSpPr>\
             <p:spPr>{}{geometry}{}</p:spPr></p:sp>\n",
            placement.transform(self.frame(), ""),
            self.paint(placement)
        )
    }

    /// A straight line runs from the top left of its frame to the bottom right, unless it is flipped.
    fn connector(&self, id: usize, geometry: &str, placement: Placement) -> String {
        let [from, to] = [self.points[0], self.points[1]];
        let is_rising = (to.0 - from.0) * (to.1 - from.1) < 0.0;
        format!(
            "<p:cxnSp><p:nvCxnSpPr><p:cNvPr id=\"{id}\" name=\"Line {id}\"/><p:cNvCxnSpPr/><p:nvPr/></p:nvCxnSpPr>\
             <p:spPr>{}{geometry}{}</p:spPr></p:cxnSp>\n",
            placement.transform(self.frame(), if is_rising { r#" flipV="1""# } else { "" }),
            self.paint(placement)
        )
    }

    fn is_rectangle(&self) -> bool {
        let Frame { left, top, right, bottom } = self.frame();
        let corners = [(left, top), (right, top), (right, bottom), (left, bottom)];
        self.points.iter().all(|point| corners.contains(point))
            && corners.iter().all(|corner| self.points.contains(corner))
    }

    fn path(&self, placement: Placement) -> String {
        let frame = self.frame();
        let mut steps = String::new();
        for (x, y) in &self.points {
            let step = if steps.is_empty() { "moveTo" } else { "lnTo" };
            let [x, y] = [x - frame.left, y - frame.top].map(|pixels| placement.length(pixels));
            steps += &format!(r#"<a:{step}><a:pt x="{x}" y="{y}"/></a:{step}>"#);
        }
        if self.kind == Kind::Area {
            steps += "<a:close/>";
        }
        let [width, height] = [frame.width(), frame.height()].map(|pixels| placement.length(pixels).max(1));
        format!(r#"<a:custGeom><a:pathLst><a:path w="{width}" h="{height}">{steps}</a:path></a:pathLst></a:custGeom>"#)
    }

    /// Returns the fill and the outline.
    fn paint(&self, placement: Placement) -> String {
        let color = fill(self.color);
        let Kind::Line { width, is_dashed } = self.kind else { return color + "<a:ln><a:noFill/></a:ln>" };
        let dashes = if is_dashed { r#"<a:prstDash val="dash"/>"# } else { "" };
        format!(r#"<a:noFill/><a:ln w="{}" cap="flat">{color}{dashes}<a:round/></a:ln>"#, placement.length(width))
    }
}
