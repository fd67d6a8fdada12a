using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands under <c>region</c>. Those that change the placement print the plan with <c>--json</c>.</summary>
internal static class RegionCommands
{
    private const string Continues = "It continues in the background.";

    public static Command Define(Verbs verbs) => new("region", "Show or change the placement of a region's shards.")
    {
        Plan(verbs),
        Drain(verbs),
        Undrain(verbs),
        Move(verbs),
        Split(verbs),
        Merge(verbs),
        Switch(verbs, "pause-rebalancing", "Pause automatic moves, splits and merges.", "admin/hold", "Rebalancing is paused."),
        Switch(verbs, "resume-rebalancing", "Resume automatic moves, splits and merges.", "admin/release", "Rebalancing is on."),
        TransactionsCommand.Define(verbs),
        SetAsideCommands.List(verbs),
        SetAsideCommands.Retry(verbs),
        SetAsideCommands.Discard(verbs),
        RebuildCommand.Define(verbs),
        RetireCommand.Define(verbs),
        DecisionCommands.Show(verbs),
    };

    /// <summary>Describes what is in progress in a plan; empty if nothing is.</summary>
    public static string Activity(JsonNode? plan) => string.Join(
        ' ',
        plan.Items("handovers")
            .Select(static each => $"{each.Number("slices")} slices are moving from shard {each.Number("from")} to {each.Number("to")}.")
            .Concat(plan.Is("held") ? ["Rebalancing is paused."] : [])
            .Concat(plan.Is("recovering")
                ? ["A recovery has not finished. If it was interrupted, repeat smr recover, or the smr site command that began it."]
                : [])
            .Concat(plan.Is("suspended") ? ["Timers and effects are suspended until smr resume."] : []));

    /// <summary>Counts the replicas that a node has, is getting or is giving up.</summary>
    public static long ReplicasOn(JsonNode plan, string node) => plan.Items("groups")
        .Count(group => group.Texts("members").Contains(node) || group.Text("joining") == node || group.Text("leaving") == node);

    private static Option<bool> Wait() => Parameters.Flag("--wait", "Wait until the change is complete.");

    private static Argument<string> Node(string name, string description) => Parameters.Name(name, description);

    private static Command Plan(Verbs verbs)
    {
        var region = Parameters.Region();
        return verbs.Create("plan", "Show which nodes host each shard, and what is moving.", [region], async call =>
        {
            var plan = await call.Api.Get(Target.Region(call.Get(region)).Route("plan"));
            call.Printer.Result(plan, () => Print(call.Printer, plan));
        });
    }

    private static Command Switch(Verbs verbs, string name, string description, string route, string message)
    {
        var region = Parameters.Region();
        return verbs.Create(name, description, [region], async call =>
            Done(call, await call.Api.Post(Target.Region(call.Get(region)), route), message));
    }

    private static Command Drain(Verbs verbs)
    {
        var (region, node, wait) = (Parameters.Region(), Node("node", "The node's name."), Wait());
        return verbs.Create("drain", "Move all replicas off a node, before it is removed permanently.", [region, node, wait], async call =>
        {
            var (target, name) = (Target.Region(call.Get(region)), call.Get(node));
            var plan = await call.Api.Post(target, "admin/dismiss", new { Node = name });
            if (plan.Is("held"))
                call.Printer.Warn($"Rebalancing is paused, so nothing moves until: smr region resume-rebalancing {target.Name}");
            if (call.Get(wait))
                plan = await Await(
                    call, target, $"Draining {name}", Replicas, "A node keeps its replicas if too few other nodes can take them.");
            var left = Replicas(plan);
            if (left > 0)
                await DrainCheck.ThrowIfBlocked(call, target, name);
            Done(call, plan, left > 0 ? $"Draining {name}: {left} replicas remain." : $"{name} is empty. You can stop it.");

            long Replicas(JsonNode current) => ReplicasOn(current, name);
        });
    }

    private static Command Undrain(Verbs verbs)
    {
        var (region, node) = (Parameters.Region(), Node("node", "The node's name."));
        return verbs.Create("undrain", "Let a drained node host replicas again.", [region, node], async call => Done(
            call,
            await call.Api.Post(Target.Region(call.Get(region)), "admin/recall", new { Node = call.Get(node) }),
            $"{call.Get(node)} may host replicas again."));
    }

    private static Command Move(Verbs verbs)
    {
        var (region, shard, wait) = (Parameters.Region(), Parameters.Shard("shard", "The shard's number."), Wait());
        var (from, to) = (Node("from", "The node that has the replica."), Node("to", "The node that gets it."));
        return verbs.Create("move", "Move one replica of a shard to another node.", [region, shard, from, to, wait], async call =>
        {
            var (target, number) = (Target.Region(call.Get(region)), call.Get(shard));
            var what = $"shard {number} from {call.Get(from)} to {call.Get(to)}";
            var plan = await call.Api.Post(target, "admin/move", new { Group = number, From = call.Get(from), To = call.Get(to) });
            if (call.Get(wait))
            {
                plan = await Await(call, target, $"Moving {what}", Steps, $"Check that {call.Get(to)} is running.");
                if (!GroupOf(plan, number).Texts("members").Contains(call.Get(to)))
                    throw Failed($"Moving {what}", target);
            }

            Done(call, plan, call.Get(wait) ? $"Moved {what}." : $"Moving {what}.");

            long Steps(JsonNode current) =>
                GroupOf(current, number).Text("joining") == call.Get(to) ? 2
                : GroupOf(current, number).Text("leaving") == call.Get(from) ? 1
                : 0;
        });
    }

    private static Command Split(Verbs verbs)
    {
        var (region, shard, wait) = (Parameters.Region(), Parameters.Shard("shard", "The shard's number."), Wait());
        return verbs.Create("split", "Move half of a shard's slices to an empty or new shard.", [region, shard, wait], async call =>
        {
            var (target, number) = (Target.Region(call.Get(region)), call.Get(shard));
            var plan = await call.Api.Post(target, "admin/split", new { Shard = number });
            var before = GroupOf(plan, number).Number("slices");
            var handover = plan.Items("handovers").Find(each => each.Number("from") == number);
            if (call.Get(wait))
            {
                plan = await AwaitHandover(call, target, number, $"Splitting shard {number}");
                if (handover is not null && GroupOf(plan, number).Number("slices") == before)
                    throw Failed($"Splitting shard {number}", target);
            }

            var kept = GroupOf(plan, number).Number("slices");
            Done(call, plan, call.Get(wait) ? $"Split shard {number}, which keeps {kept} slices." : Activity(plan));
        });
    }

    private static Command Merge(Verbs verbs)
    {
        var (region, wait) = (Parameters.Region(), Wait());
        var (shard, into) = (Parameters.Shard("shard", "The shard that is emptied."), Parameters.Shard("into", "The shard that remains."));
        return verbs.Create("merge", "Move all slices of a shard to another shard.", [region, shard, into, wait], async call =>
        {
            var (target, number) = (Target.Region(call.Get(region)), call.Get(shard));
            var plan = await call.Api.Post(target, "admin/merge", new { Shard = number, Into = call.Get(into) });
            if (call.Get(wait))
            {
                plan = await AwaitHandover(call, target, number, $"Merging shard {number}");
                if (GroupOf(plan, number).Number("slices") > 0)
                    throw Failed($"Merging shard {number}", target);
            }

            Done(call, plan, call.Get(wait) ? $"Merged shard {number} into {call.Get(into)}." : Activity(plan));
        });
    }

    private static Task<JsonNode> AwaitHandover(Invocation call, Target region, int shard, string activity) => Await(
        call,
        region,
        activity,
        plan => plan.Items("handovers").Where(each => each.Number("from") == shard).Sum(static each => each.Number("slices") ?? 1),
        $"Check that both shards are healthy: smr status {region.Name}");

    private static Task<JsonNode> Await(Invocation call, Target region, string activity, Func<JsonNode, long> remaining, string remedy) =>
        call.Await(activity, () => call.Api.Get(region.Route("plan")), remaining, $"{Continues} {remedy}");

    private static CommandException Failed(string activity, Target region) =>
        new(ExitCode.Refused, $"{activity} has ended without the intended result. The leader of {region.Name}.0 has logged the reason.");

    private static JsonNode? GroupOf(JsonNode plan, int number) => plan.Items("groups").Find(group => group.Number("number") == number);

    private static void Done(Invocation call, JsonNode plan, string message) => call.Printer.Result(plan, () => call.Printer.Line(message));

    private static void Print(Printer printer, JsonNode plan)
    {
        printer.Line($"Plan version {plan.Number("version")}. {Activity(plan)}".Trim());
        printer.Table(
            ["Node", "Address", "Zone", "Replicas", "State"],
            plan.Items("nodes").Select(static node => new object?[]
            {
                node.Text("name"), node.Text("address"), node.Text("zone"), node.Number("groups"),
                node.Is("dismissed") ? Cell.Doubtful("draining") : null,
            }));
        printer.Line("");
        printer.Table(
            ["Shard", "Slices", "Members", "Joining", "Leaving"],
            plan.Items("groups").Select(static group => new object?[]
            {
                group.Number("number") is > 0 and var number ? number : "0 (plan)", group.Number("slices"), group.Texts("members"),
                group.Text("joining"), group.Text("leaving"),
            }));
    }
}
