"""Reserves disk for a persistent volume, initializes the volume with a job, then runs a database on it.

Offers show whether the volume exists. It takes more than half of the only agent's disk, so an offer with enough
unreserved disk proves that no earlier reservation succeeded.
"""

from protocol import Scheduler, fits, new_id, scalar, unreserved

ROLE, DISK = "database", 300


class Database(Scheduler):
    info = {"role": ROLE}

    def wanted(self):
        return self.next_in_sequence(("init", "echo ready >> data/log"), ("database", "test -s data/log && sleep 600"))

    def offered(self, offer):
        persistence = {"id": self.store["volume"]}
        volumes = [r for r in offer["resources"] if r.get("disk", {}).get("persistence") == persistence]
        if volumes and self.wanted() and fits(offer):
            self.launch(offer, self.wanted(), volumes)
        elif not volumes and not self.tasks and unreserved(offer, "disk") >= DISK:
            labels = {"labels": [{"key": "volume", "value": self.store["volume"]}]}
            disk = {**scalar("disk", DISK), "role": ROLE, "reservation": {"labels": labels}}
            volume = {**disk, "disk": {"persistence": persistence, "volume": {"container_path": "data", "mode": "RW"}}}
            self.mesos.accept(
                offer,
                {"type": "RESERVE", "reserve": {"resources": [disk]}},
                {"type": "CREATE", "create": {"volumes": [volume]}},
            )
        else:
            self.mesos.decline(offer)


# The volume ID is saved together with the framework ID, before the first offer.
Database(volume=new_id("data")).run()
