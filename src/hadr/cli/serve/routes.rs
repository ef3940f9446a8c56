//! Serves the page, its status and its plan, and passes all other routes to the workspace.

use super::guard::Guard;
use super::host::Host;
use super::http::{Body, Handler, Request, Response};
use hadr::live::{Answer, Bench, Live};
use serde_json::Value;
use std::sync::Arc;
use std::time::Duration;

/// An unchanged status is repeated after this time, which reveals a page that was closed.
const HEARTBEAT: Duration = Duration::from_secs(2);

pub struct Routes {
    guard: Guard,
    host: Arc<Host>,
}

impl Handler for Routes {
    fn answer(&self, request: &Request) -> Response {
        let target = match self.guard.admit(request) {
            Ok(target) => target,
            Err(refusal) => return refusal,
        };
        let (route, query) = target.split_once('?').unwrap_or((target, ""));
        let is_post = request.method == "POST";
        // A route that the plan does not answer gives `None`, and goes to the workspace.
        let plan_answer = match route {
            "" => return page(),
            "events" => return self.events(),
            "plan" if is_post => self.host.with_bench(|bench| bench.change(&request.body)),
            "plan" => self.host.with_bench(|bench| bench.view()).or_else(|| Some(Bench::none())),
            "import" if is_post => self.host.with_bench(|bench| bench.try_choices(&request.body)),
            "comparison" => self.host.with_bench(Bench::compare),
            "charts" | "chart" | "slide" | "deck" => {
                self.host.with_bench(Bench::compare);
                None
            }
            _ => None,
        };
        let Answer { status, content_type, body, .. } = plan_answer.unwrap_or_else(|| self.host.answer(route, query));
        Response { status, ..Response::new(content_type, Body::Bytes(body)) }
    }
}

impl Routes {
    pub fn new(guard: Guard, host: Arc<Host>) -> Self {
        Self { guard, host }
    }

    /// Returns a stream of server-sent events, each with the status.
    fn events(&self) -> Response {
        let host = Arc::clone(&self.host);
        let mut status = Value::Null;
        let next = move || {
            status = host.status(&status, HEARTBEAT);
            format!("data: {status}\n\n")
        };
        Response::new("text/event-stream", Body::Stream(Box::new(next)))
    }
}

fn page() -> Response {
    let (page, allowed) = Live::page();
    Response { allowed, ..Response::new("text/html", Body::Bytes(page.into())) }
}
