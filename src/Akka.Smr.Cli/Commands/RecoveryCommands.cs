using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands <c>survivors</c>, <c>recover</c> and <c>resume</c>.</summary>
internal static class RecoveryCommands
{
    public static Command Survivors(Verbs verbs)
    {
        var (name, addresses) = (Parameters.Target(), Addresses());
        const string Description = "Show what is left of a group or region that has lost its majority, and what a recovery may lose.";
        return verbs.Create("survivors", Description, [name, addresses], async call =>
        {
            var target = await Target.Find(call.Api, call.Get(name));
            var plan = await Inspect(call, target, call.Get(addresses));
            call.Printer.Result(plan, () => RecoveryTables.PrintPlan(call.Printer, target, plan));
        });
    }

    public static Command Recover(Verbs verbs)
    {
        var (name, addresses) = (Parameters.Target(), Addresses());
        var members = new Option<string[]>("--member")
        {
            Description =
                "A survivor that becomes a member of the successor; repeat it for each. By default, those that the plan proposes.",
            HelpName = "name",
        };
        var revision = Parameters.Revision();
        var losses = new Option<int[]>("--accept-loss-of")
        {
            Description = "For a region: a shard whose aggregates may be given up, as a stopped recovery has named it; repeat it for each.",
            HelpName = "shard",
        };
        const string Description = "Continue from the best surviving log after the permanent loss of a majority. Needs confirmation.";
        return verbs.Create("recover", Description, [name, addresses, members, revision, losses], async call =>
        {
            var target = await Target.Find(call.Api, call.Get(name));
            if (await target.FindRegion(call.Api) is { } region)
                throw new CommandException(ExitCode.Usage, $"A shard is recovered together with its region: smr recover {region}");
            var plan = await Inspect(call, target, call.Get(addresses));
            if (!call.Printer.IsJson)
                RecoveryTables.PrintPlan(call.Printer, target, plan);
            if (!plan.Is("needs_recovery"))
                throw new CommandException(ExitCode.Refused, $"The {target} has its majority and needs no recovery. Nothing was changed.");
            if (plan.Text("obstacle") is { } obstacle)
                throw new CommandException(ExitCode.Refused, obstacle);
            await call.Confirm(
                $"This recovers the {target} from its survivors, and cannot be undone. Commands that only the missing members have are "
                + "lost. Those members must be stopped and must stay stopped: otherwise two groups accept commands.");

            var request = new
            {
                Plan = plan,
                Members = call.Get(members),
                Revision = call.Get(revision),
                AcceptLossOfShards = call.Get(losses),
                MissingMembersAreStopped = true,
            };
            const string Remedy = "A recovery is safe to repeat: run the same command again.";
            var report = (await call.RunSteps(target, "admin/recover", request, Remedy))["report"]!;
            call.Printer.Result(report, () => RecoveryTables.PrintReport(call.Printer, target, report));
            if (RecoveryTables.HasLosses(report))
                call.Result = ExitCode.Unhealthy;
        });
    }

    public static Command Resume(Verbs verbs)
    {
        var name = new Argument<string?>("name") { Description = "A group or region; all if omitted.", Arity = ArgumentArity.ZeroOrOne };
        name.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value.Length: 0 }])
                result.AddError("The argument <name> is empty.");
        });
        const string Description = "Wait until a restore is complete, and resume the suspended timers and effects. Needs confirmation.";
        return verbs.Create("resume", Description, [name], async call =>
        {
            var targets = call.Get(name) is { } given ? [await Target.Find(call.Api, given)] : await Target.All(call.Api);
            if (targets.Count == 0)
                throw new CommandException(ExitCode.Unavailable, "The node has not started any group yet.");
            var all = string.Join(", the ", targets);
            await call.Confirm(
                $"This resumes the timers and effects of the {all}. They may have run already before the restore or recovery.");
            var refusals = new List<string>();
            foreach (var target in targets)
            {
                try
                {
                    // The request is idempotent, and is not accepted until the restore is complete.
                    await call.Poll(() => call.Api.Post(target, "admin/resume"), static _ => true);
                }
                catch (CommandException refused) when (refused.Code == ExitCode.Refused && targets.Count > 1)
                {
                    refusals.Add(refused.Message);
                }
            }

            if (refusals.Count > 0)
            {
                throw new CommandException(
                    ExitCode.Refused, $"{targets.Count - refusals.Count} of {targets.Count} have resumed. {string.Join(' ', refusals)}");
            }

            call.Printer.Done($"The timers and effects of the {all} are running.");
        });
    }

    private static Option<string[]> Addresses() => new("--address")
    {
        Description = "The Akka.Remote address of another node to inspect, such as a survivor that has moved; repeat it for each.",
        HelpName = "host:port",
    };

    private static Task<JsonNode> Inspect(Invocation call, Target target, string[]? addresses) => call.Printer.WithProgress(
        "Asking the members",
        _ => call.Api.Get(target.Route("survivors", (addresses ?? []).Select(static address => ("address", (object?)address)))));
}
