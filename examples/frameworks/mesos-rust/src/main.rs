//! Runs three tasks through the crate mesos; exits with 0 when all have finished.

// This brings in a module that is also called mesos, so the crate needs the leading colons.
use ::mesos::proto::*;
use ::mesos::{ProtobufCallbackRouter, Scheduler, SchedulerClient, SchedulerConf, run_protobuf_scheduler, util};
use std::{env, process};

const WANTED: usize = 3;

#[derive(Default)]
struct Framework {
    launched: usize,
    finished: usize,
}

impl Scheduler for Framework {
    fn offers(&mut self, client: &SchedulerClient, offers: Vec<&Offer>) {
        let mut tasks = vec![];
        while self.launched < WANTED {
            self.launched += 1;
            let name = format!("task-{}", self.launched);
            let mut command = CommandInfo::new();
            command.set_value("echo hello".to_string());
            let resources = vec![util::scalar("cpus", "*", 0.1), util::scalar("mem", "*", 32.0)];
            let agent = offers[0].get_agent_id();
            tasks.push(util::task_info(&name, &util::task_id(&name), agent, &command, resources));
        }
        let ids = offers.iter().map(|offer| offer.get_id().clone()).collect();
        let answer = if tasks.is_empty() { client.decline(ids, None) } else { client.launch(ids, tasks, None) };
        match answer {
            Ok(response) if response.status.is_success() => {}
            Ok(response) => end(&format!("the master answers {}", response.status)),
            Err(error) => end(&format!("{error:?}")),
        }
    }

    fn update(&mut self, _: &SchedulerClient, status: &TaskStatus) {
        match status.get_state() {
            TaskState::TASK_STAGING | TaskState::TASK_STARTING | TaskState::TASK_RUNNING => {}
            TaskState::TASK_FINISHED => {
                self.finished += 1;
                if self.finished == WANTED {
                    println!("all tasks finished");
                    process::exit(0);
                }
            }
            state => end(&format!("{}: {:?} {}", status.get_task_id().get_value(), state, status.get_message())),
        }
    }

    fn error(&mut self, _: &SchedulerClient, message: String) {
        end(&message);
    }

    fn subscribed(&mut self, _: &SchedulerClient, _: &FrameworkID, _: Option<f64>) {}
    fn inverse_offers(&mut self, _: &SchedulerClient, _: Vec<&InverseOffer>) {}
    fn rescind(&mut self, _: &SchedulerClient, _: &OfferID) {}
    fn message(&mut self, _: &SchedulerClient, _: &AgentID, _: &ExecutorID, _: Vec<u8>) {}
    fn failure(&mut self, _: &SchedulerClient, _: Option<&AgentID>, _: Option<&ExecutorID>, _: Option<i32>) {}
    fn heartbeat(&mut self, _: &SchedulerClient) {}
    fn disconnected(&mut self) {}
}

fn end(why: &str) -> ! {
    eprintln!("{why}");
    process::exit(1);
}

fn main() {
    let Ok(master) = env::var("MESOS_MATRIX_MASTER") else {
        end("MESOS_MATRIX_MASTER is not set: run this through mesos-matrix")
    };
    let conf = SchedulerConf {
        master_url: format!("http://{master}"),
        user: "root".to_string(),
        name: "mesos-rust".to_string(),
        framework_timeout: 0f64,
        implicit_acknowledgements: true,
        framework_id: None,
    };
    let mut framework = Framework::default();
    let mut router = ProtobufCallbackRouter { scheduler: &mut framework, conf: conf.clone() };
    run_protobuf_scheduler(&mut router, conf);
}
