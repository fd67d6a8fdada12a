using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>prepare-scale</c>, which the Helm chart runs before it changes a StatefulSet. It is idempotent.</summary>
internal sealed class ScaleCommand(Invocation call, string statefulSet, int from, int to)
{
    private const int MaxPods = 1000;
    private const string CurrentPods = "SMR_CURRENT_PODS";

    private readonly HashSet<string> _markedRegions = [];

    public static Command Define(Verbs verbs)
    {
        var name = Parameters.Name("statefulset", "The StatefulSet's name. The names or hosts of its nodes are NAME-0, NAME-1 and so on.");
        var from = Pods("--from", $"The current number of pods. Default: {CurrentPods}.", isRequired: false);
        var to = Pods("--to", "The new number of pods.", isRequired: true);
        var mayBeNew = new Option<bool>("--may-be-new") { Description = "Succeed without a current number, as before an installation." };
        const string Description = "Drain the pods that a StatefulSet will lose from all regions, or undrain those that it will regain.";
        return verbs.Create("prepare-scale", Description, [name, from, to, mayBeNew], async call =>
        {
            var current = call.Get(from) is > 0 and var given ? given : call.Variable(CurrentPods) switch
            {
                null when call.Get(mayBeNew) => call.Get(to),
                var text when int.TryParse(text, CultureInfo.InvariantCulture, out var pods) && pods is > 0 and <= MaxPods => pods,
                var text => throw new CommandException(
                    ExitCode.Usage, $"{CurrentPods} is {text ?? "not set"}. Set it or --from to the current number, from 1 to {MaxPods}."),
            };
            if (current != call.Get(to))
                await new ScaleCommand(call, call.Get(name), current, call.Get(to)).Run();
            call.Printer.Done($"{call.Get(name)} can run with {call.Get(to)} pods.");
        });
    }

    private static Option<int> Pods(string name, string description, bool isRequired) =>
        new Option<int>(name) { Description = description, HelpName = "pods", Required = isRequired }.Within(1, MaxPods);

    private async Task Run()
    {
        var targets = await Retry(async () => await Target.All(call.Api) is { Count: > 0 } all
            ? all
            : throw new CommandException(ExitCode.Unavailable, "The node has not started any group yet."));
        foreach (var group in targets.Where(target => to < from && !target.IsRegion))
            RefuseToLoseMember(group, await Retry(() => MembersOf(group)));
        foreach (var region in targets.Where(static target => target.IsRegion))
        {
            await call.Await(
                $"Preparing {region.Name} for {to} pods",
                () => MarkNodes(region),
                RemainingSteps,
                $"Do not remove the pods yet. Check smr status {region.Name}, and repeat this command or run smr region undrain.");
        }
    }

    private Task<T> Retry<T>(Func<Task<T>> read) => call.Poll(read, static _ => true);

    private async Task<List<JsonNode>> MembersOf(Target group) =>
        await GroupHealth.Read(call, group) is var view && view.Text("leader") is not null
            ? view.Items("members")
            : throw new CommandException(
                ExitCode.Unavailable, $"{group.Name} has no leader, so its members are not known. Check: smr status {group.Name}");

    private void RefuseToLoseMember(Target group, List<JsonNode> members)
    {
        RequirePods(group, members);
        if (members.Find(IsRemoved).Text("name") is { } member)
        {
            throw new CommandException(
                ExitCode.Refused,
                $"With {to} pods, {group.Name} would lose its member {member}. First run: smr members remove {group.Name} {member}");
        }
    }

    /// <summary>Runs at each poll, because an operator or a recovery may remove a mark.</summary>
    private async Task<JsonNode> MarkNodes(Target region)
    {
        var plan = await call.Api.Get(region.Route("plan"));
        RequirePods(region, plan.Items("nodes"));
        if (plan.Is("held") && ReplicasToMove(plan) > 0)
        {
            throw new CommandException(
                ExitCode.Refused, $"Rebalancing is paused, so no pod can be drained. Run: smr region resume-rebalancing {region.Name}");
        }

        if (_markedRegions.Contains(region.Name) && !plan.Items("nodes").Exists(IsMarkedWrongly))
            return plan;

        // The region may not know a pod that is starting or down, so the pods are named by their ordinals.
        var registered = plan.Items("nodes").Where(IsRemoved).Select(OrdinalOf).OfType<int>();
        await Mark("Draining", "admin/drain-pods", Enumerable.Range(0, from).Skip(to).Union(registered));
        await Mark("Undraining", "admin/undrain-pods", Enumerable.Range(0, to).Skip(from));
        _markedRegions.Add(region.Name);
        return plan;

        async Task Mark(string activity, string route, IEnumerable<int> ordinals)
        {
            if (ordinals.Select(ordinal => $"{statefulSet}-{ordinal}").ToList() is not [_, ..] pods)
                return;
            call.Printer.Note($"{activity} {string.Join(", ", pods)} in {region.Name}.");
            plan = await call.Api.Post(region, route, new { Pods = pods });
        }
    }

    private long RemainingSteps(JsonNode plan) => ReplicasToMove(plan) + plan.Items("nodes").Count(IsMarkedWrongly);

    private long ReplicasToMove(JsonNode plan) =>
        plan.Items("nodes").Where(IsRemoved).Sum(node => RegionCommands.ReplicasOn(plan, node.Text("name")!));

    // An operator may have drained a pod that stays, so only the pods that return are undrained.
    private bool IsMarkedWrongly(JsonNode node) =>
        IsRemoved(node) ? !node.Is("dismissed") : OrdinalOf(node) >= from && node.Is("dismissed");

    private bool IsRemoved(JsonNode node) => OrdinalOf(node) >= to;

    private void RequirePods(Target target, List<JsonNode> nodes)
    {
        if (!nodes.Exists(node => OrdinalOf(node) is not null))
        {
            throw new CommandException(
                ExitCode.Refused,
                $"No node of {target} has a name or host such as {statefulSet}-0, so its pods cannot be identified. Its nodes are "
                + $"[{string.Join(", ", nodes.Select(static node => node.Text("name")))}]. Check the name, or drain them yourself.");
        }
    }

    private int? OrdinalOf(JsonNode node) => OrdinalIn(node.Text("address")?.Split('@')[^1]) ?? OrdinalIn(node.Text("name"));

    private int? OrdinalIn(string? host) =>
        host?.Split('.', ':')[0] is { } pod && pod.StartsWith($"{statefulSet}-", StringComparison.Ordinal)
        && int.TryParse(pod.AsSpan(statefulSet.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var ordinal)
            ? ordinal
            : null;
}
