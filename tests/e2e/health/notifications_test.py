#!/usr/bin/env python3
"""Desktop notifications, the test alert, and setting both up. notify-send is a stand-in that records its arguments."""
import pathlib
import tomllib

from support.cluster.fixture import Cluster
from support.harness import Api, check, devnet_node, run_tests, weir
from support.node.desktop import Desktop
from support.node.faults import run_weir
from support.node.set_up import at_terminal, init_words, with_fake_systemd
from support.node.signals import DAY, Rig, signal_rig
from support.polling import eventually
from support.recovery.steps import seed_words
from support.servers.push_monitor import SECRET
from support.values import Json
from support.warm.site import WARM, funded_site


def start_with_desktop(rig: Rig, *options: object) -> Desktop:
    desktop = Desktop(rig.folder)
    rig.show_words_in_a_first_run(*options)
    rig.node = rig.cluster.node("node", *rig.options("node"), "--notify-desktop", *options, environment={"PATH": desktop.path}).restart()
    rig.api.post("/api/v1/wallets", {"name": "default"})
    rig.node.show_words()
    return desktop


def alerts_check(api: Api) -> Json:
    return next(one for one in api.get("/api/v1/doctor")["checks"] if one["name"] == "alerts")


def await_no_waiting_notification(rig: Rig) -> None:
    """The doctor reviews the conditions first."""
    eventually(lambda: "waits" not in alerts_check(rig.api)["detail"], "the notifications")


def a_serious_condition_waits_for_the_login_and_is_repeated_daily(folder: pathlib.Path) -> None:
    with signal_rig(folder) as rig:
        desktop = start_with_desktop(rig, *WARM)
        rig.add("film")
        rig.until(lambda: rig.api.get("/api/v1/warm")["topUp"] and rig.alerts("warm-account"), "the alert")
        eventually(desktop.refusals.exists, "an attempt")
        check(not {"alerts-failing", "service-failing"} & {item["code"] for item in rig.conditions().values()}, f"{rig.conditions()}")
        rig.restart()
        desktop.session.touch()
        address = rig.api.get("/api/v1/warm")["ethAddress"]
        first = eventually(lambda: desktop.shown("--urgency=critical"), "the notification")
        check(address in first[0] and "USDFC" in first[0], f"{first}")
        await_no_waiting_notification(rig)
        rig.restart()
        rig.advance(DAY // 24)
        await_no_waiting_notification(rig)
        check(len(desktop.shown("--urgency=critical")) == 1, f"it is repeated within a day: {desktop.shown()}")
        rig.advance(DAY)
        eventually(lambda: len(desktop.shown("--urgency=critical")) == 2, "the repetition by the chain")
        await_no_waiting_notification(rig)
        rig.node.environment["WEIR_DEVNET_CLOCK_ERROR"] = "25h"
        rig.restart()
        eventually(lambda: len(desktop.shown("--urgency=critical")) == 3, "the repetition by the clock")


def the_test_alert_reports_each_way(folder: pathlib.Path) -> None:
    with signal_rig(folder, chain=False) as rig:
        desktop = start_with_desktop(rig)
        rig.monitor.await_beats()

        def outcomes(expect: int) -> dict[str, str]:
            report, = rig.weir("alert", "test", expect=expect)
            check(SECRET not in str(report), f"{report}")
            return {one["way"]: one["outcome"] for one in report["items"]}
        rig.receiver.status = 500
        check(outcomes(1) == {"heartbeat": "sent", "alert-url": "failed", "notify-desktop": "failed"}, "a failure is not reported")
        check((found := alerts_check(rig.api))["status"] == "warning" and "was not shown" in found["detail"], f"{found}")
        rig.receiver.status = 200
        desktop.session.touch()
        check(set(outcomes(0).values()) == {"sent"}, "a way has failed")
        check([alert["event"] for alert in rig.alerts()] == ["test"] and len(desktop.shown("test")) == 1, f"{rig.alerts()}")
        check(not rig.conditions() and alerts_check(rig.api)["status"] == "ok", f"{rig.conditions()}")


def doctor_says_when_no_alert_can_reach_anyone(folder: pathlib.Path) -> None:
    for options, cause in (([], "No alert can reach anyone"), (["--notify-desktop"], "notify-send")):
        with devnet_node(folder, *options, PATH=str(folder / "empty")) as (_, api, _):
            check((found := alerts_check(api))["status"] == "warning" and cause in found["detail"], f"{found}")
            weir(api, "alert", "test", expect=1)


def the_user_service_notifies_unless_the_file_says_otherwise(folder: pathlib.Path) -> None:
    home, config = with_fake_systemd(folder), folder / ".config/weir/config.toml"
    with Cluster(folder, 0) as network:
        check(run_weir(*init_words(network), "--yes", "--budget", "none", "--service", env=home).returncode == 0, "no set-up")
    text = config.read_text()
    check(tomllib.loads(text)["notify-desktop"] is True, text)
    config.write_text(chosen := text.replace("notify-desktop = true", "notify-desktop = false"))
    check(run_weir("init", "--service", env=home).returncode == 0 and config.read_text() == chosen, config.read_text())


def a_recovery_sets_the_alerts_up_again(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, "--encrypt") as cluster:
        site = funded_site(cluster)
        site.await_safe(site.add("file"))
        (second := folder / "second").mkdir()
        home = with_fake_systemd(second)
        status, screen = at_terminal(["recover", "--chain", cluster.devnet.addresses["rpc"]], home, seed_words(site.api),
                                     "no URL", "http://127.0.0.1/ping", "")
    check(status == 0 and all(text in screen for text in ("set `alert-url` in", "weir init --service", "weir alert test")), screen)
    check(run_weir("init", "--service", env=home).returncode == 0, "no service")
    written = tomllib.loads((second / ".config/weir/config.toml").read_text())
    check((written["heartbeat"], written["notify-desktop"]) == ("http://127.0.0.1/ping", True) and "alert-url" not in written, f"{written}")


if __name__ == "__main__":
    run_tests([a_serious_condition_waits_for_the_login_and_is_repeated_daily, the_test_alert_reports_each_way,
               doctor_says_when_no_alert_can_reach_anyone, the_user_service_notifies_unless_the_file_says_otherwise,
               a_recovery_sets_the_alerts_up_again])
