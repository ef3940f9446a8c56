//! Serves the page and its status, and passes all other routes to the workspace.

use super::guard::Guard;
use super::host::Host;
use super::http::{Body, Handler, Request, Response};
use hadr::live::{Answer, Live};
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
        match target.split_once('?').unwrap_or((target, "")) {
            ("", _) => page(),
            ("events", _) => self.events(),
            (route, query) => {
                let Answer { status, content_type, body, .. } = self.host.answer(route, query);
                Response { status, ..Response::new(content_type, Body::Bytes(body)) }
            }
        }
    }
}

impl Routes {
    pub fn new(guard: Guard, host: Arc<Host>) -> Self {
        Self { guard, host }
    }

    /// Server-sent events, each with the status.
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
