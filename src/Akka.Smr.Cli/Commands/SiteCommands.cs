using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands under <c>site</c>. Each acts on the site of the node that <c>--url</c> names.</summary>
internal static class SiteCommands
{
    private const string Repeat = "It is safe to repeat: run the same command again.";

    public static Command Define(Verbs verbs) => new("site", "Show or change the roles of the primary and the standby site.")
    {
        Status(verbs), Promote(verbs), Resume(verbs), SwitchOver(verbs), Rejoin(verbs),
    };

    private static Command Status(Verbs verbs)
    {
        var wait = Parameters.Flag("--wait", "Wait until both sites are healthy, also for a node that is still starting.");
        var maxLag = Parameters.Count("--max-lag", "seconds", "The greatest healthy lag. By default, the application's MaxLag.");
        const string Description = "Show the nodes and roles of both sites, and the standby's lag. Exits with 6 if there is a problem.";
        return verbs.Create("status", Description, [wait, maxLag], async call =>
        {
            var route = call.Get(maxLag) is { } seconds ? $"site?max_lag_seconds={seconds}" : "site";
            var view = await call.Printer.WithProgress(
                call.Get(wait) ? "Waiting until healthy" : "Asking the nodes",
                _ => call.Get(wait) ? call.Poll(() => call.Api.Get(route), IsHealthy) : call.Api.Get(route));
            call.Result = IsHealthy(view) ? ExitCode.Success : ExitCode.Unhealthy;
            call.Printer.Result(view, () => SiteTables.PrintStatus(call.Printer, view));
        });

        static bool IsHealthy(JsonNode view) => view.Text("health") == GroupHealth.Healthy;
    }

    private static Command Promote(Verbs verbs)
    {
        var dryRun = Parameters.Flag("--dry-run", "Only show the plan. Exits with 1 if the site cannot be promoted.");
        var stopped = Parameters.Flag("--other-site-is-stopped", "Confirm that all nodes of the other site are stopped, and stay stopped.");
        var inconsistent = Parameters.Flag("--accept-inconsistent-cut", "If there is no consistent cut, keep each group's whole log.");
        var losses = new Option<int[]>("--accept-loss-of")
        {
            Description = "A shard whose aggregates may be given up, as a stopped promotion has named it; repeat it for each.",
            HelpName = "shard",
        };
        var revision = Parameters.Revision();
        const string Description = "Make this standby the primary after the other site was lost. Loses recent writes. Needs confirmation.";
        return verbs.Create("promote", Description, [dryRun, stopped, inconsistent, losses, revision], async call =>
        {
            var plan = await call.Printer.WithProgress("Asking the nodes", _ => call.Api.Get("site/promotion"));
            if (call.Get(dryRun))
            {
                call.Printer.Result(plan, () => SiteTables.PrintPlan(call.Printer, plan));
                call.Result = plan.Text("obstacle") is null ? ExitCode.Success : ExitCode.Refused;
                if (plan.Text("obstacle") is { } reason)
                    call.Printer.Note($"Error: {Remedies.InCommands(reason)}");
                return;
            }

            if (!call.Printer.IsJson)
                SiteTables.PrintPlan(call.Printer, plan);
            var waitsForLease = !call.Get(stopped) && plan["lease_wait"] is not null;
            await ConfirmPromotion(call, plan, call.Get(stopped) || waitsForLease, call.Get(inconsistent));
            var request = new
            {
                OtherSiteIsStopped = !waitsForLease,
                AcceptInconsistentCut = call.Get(inconsistent),
                AcceptLossOfShards = call.Get(losses),
                Revision = call.Get(revision),
            };
            var report = (await call.RunSteps(Target.Site, "promote", request, Repeat))["report"]!;
            call.Printer.Result(report, () => SiteTables.PrintReport(call.Printer, report));
        });
    }

    private static async Task ConfirmPromotion(Invocation call, JsonNode plan, bool isFenced, bool acceptsInconsistency)
    {
        if (plan.Text("obstacle") is { } obstacle)
            throw new CommandException(ExitCode.Refused, Remedies.InCommands(obstacle));
        if (!plan.Is("has_consistent_cut") && !acceptsInconsistency)
            throw new CommandException(
                ExitCode.NotConfirmed,
                "The standby has no consistent cut, so a transaction may be kept in one group and lost in another. Nothing was changed. "
                + "Start the standby's nodes that are down, or add --accept-inconsistent-cut.");

        // A script's --yes does not say that anything has checked the other site.
        if (!isFenced)
            await call.ConfirmFact(
                "All nodes of the other site must be stopped, and not merely unreachable: otherwise both sites take commands.",
                "--other-site-is-stopped");
        await call.Confirm($"This makes site {plan.Text("site")} the primary, and cannot be undone. {SiteTables.LossOf(plan)}");
    }

    private static Command Resume(Verbs verbs) => verbs.Create(
        "resume", "Resume the timers and effects of all groups and regions after a promotion. Needs confirmation.", [], async call =>
        {
            await call.Confirm("This resumes the timers and effects of all groups and regions. The lost site may have run them already.");
            await call.RunSteps(Target.Site, "resume", null, Repeat);
            call.Printer.Done("The timers and effects of all groups and regions are running.");
        });

    private static Command SwitchOver(Verbs verbs) => verbs.Create(
        "switch-over", "Make this standby the primary, and the primary the standby. Loses nothing. Needs confirmation.", [], async call =>
        {
            var (site, other) = await Sites(call);
            await call.Confirm(
                $"This makes site {site} the primary, and {other} the standby. Neither site takes commands while the groups move.");
            await call.RunSteps(Target.Site, "switch-over", null, Repeat);
            call.Printer.Done($"Site {site} is the primary, and {other} is the standby. Send the clients to {site}.");
        });

    private static Command Rejoin(Verbs verbs) => verbs.Create(
        "rejoin", "Make this halted site the standby. Discards the commands that only it has. Needs confirmation.", [], async call =>
        {
            var (site, other) = await Sites(call);
            await call.Confirm(
                $"This makes site {site} follow {other}, and cannot be undone. The commands that only {site} has are discarded. To keep "
                + "them, copy the data folders of its nodes first.");
            await call.RunSteps(Target.Site, "rejoin", new { DiscardLostCommands = true }, Repeat);
            call.Printer.Done($"Site {site} is the standby of {other}. To wait until it has caught up, run: smr site status --wait");
        });

    /// <summary>Returns the name of the node's site, and that of the other site.</summary>
    private static async Task<(string? Site, string? Other)> Sites(Invocation call)
    {
        var view = await call.Printer.WithProgress("Asking the nodes", _ => call.Api.Get("site"));
        var site = view.Text("site");
        return (site, view.Items("nodes").Select(static node => node.Text("site")).FirstOrDefault(each => each != site));
    }
}
