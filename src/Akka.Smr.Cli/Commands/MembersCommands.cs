using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands under <c>members</c>.</summary>
internal static class MembersCommands
{
    private const string Route = "admin/members";

    // Akka.Remote waits some seconds before it connects to a node that was down, and the node must then find its group.
    private static readonly TimeSpan StartupGrace = TimeSpan.FromSeconds(20);

    public static Command Define(Verbs verbs) => new("members", "List or change the members of a group.")
    {
        List(verbs), Add(verbs), Promote(verbs), Remove(verbs), Replace(verbs), CommitQuorum(verbs),
    };

    /// <summary>Returns a member from a response of the route <c>members</c>, or throws an error that lists the members.</summary>
    public static JsonNode Require(JsonNode view, string name, string advice = "")
    {
        var (group, names) = (view.Text("group"), string.Join(", ", view.Items("members").Select(static member => member.Text("name"))));
        return Find(view, name) ?? throw (names.Length > 0
            ? new CommandException(ExitCode.Refused, $"{group} has no member {name}; it has {names}.{advice}")
            : new CommandException(ExitCode.Unavailable, $"This node does not know the members of {group}. Pass the --url of a member."));
    }

    private static Argument<string> Member() => Parameters.Name("member", "The member's name, which is its node's akka.smr.node-name.");

    private static Command List(Verbs verbs)
    {
        var group = Parameters.Group();
        return verbs.Create("list", "Show each member with its role, its position and its faults.", [group], async call =>
        {
            var view = await GroupHealth.Read(call, Target.Group(call.Get(group)));
            call.Printer.Result(view, () => GroupHealth.Print(call.Printer, view));
        });
    }

    private static Command Add(Verbs verbs)
    {
        var (group, member) = (Parameters.Group(), Member());
        var address = Parameters.Name("address", "The node's Akka.Remote address: host:port, or a full Akka address.");
        var kind = new Option<string>("--kind") { Description = "The kind of member.", DefaultValueFactory = static _ => "voter" };
        kind.AcceptOnlyFromAmong("voter", "learner", "witness");
        const string Description = "Add a member and wait until it has caught up. Start its node first, with bootstrap = join.";
        return verbs.Create("add", Description, [group, member, address, kind], async call =>
        {
            var (target, name) = (Target.Group(call.Get(group)), call.Get(member));

            // The API would demote a voter that is added as a learner.
            var known = Find(await GroupHealth.Read(call, target), name);
            if ((known.Text("becomes") ?? known.Text("kind")) is { } current && current != call.Get(kind))
                throw new CommandException(
                    ExitCode.Refused,
                    $"{name} is already a member of {target.Name}, as a {current}. Use smr members promote, or remove it first.");
            await Join(call, target, name, call.Get(address), call.Get(kind)!);
            call.Printer.Done($"{name} is a {call.Get(kind)} of {target.Name}.");
        });
    }

    private static Command Promote(Verbs verbs)
    {
        var (group, member) = (Parameters.Group(), Member());
        return verbs.Create("promote", "Make a learner a voter.", [group, member], async call =>
        {
            await call.Api.Post(Target.Group(call.Get(group)), Route, new { Promote = call.Get(member) });
            call.Printer.Done($"{call.Get(member)} is a voter of {call.Get(group)}.");
        });
    }

    private static Command Remove(Verbs verbs)
    {
        var (group, member) = (Parameters.Group(), Member());
        var force = Parameters.Flag("--force", "Remove it even if the other voters have no live majority. The group then stops.");
        return verbs.Create("remove", "Remove a member permanently. Needs confirmation.", [group, member, force], async call =>
        {
            var (target, name) = (Target.Group(call.Get(group)), call.Get(member));
            var view = await GroupHealth.Read(call, target);
            Require(view, name);
            await call.Confirm(
                $"This removes {name} from {target.Name}, which leaves {view.Items("members").Count - 1} members."
                + (call.Get(force) ? " The group stops if they have no live majority." : ""));
            await call.Api.Post(target, Route, new { Remove = name, Force = call.Get(force) });
            call.Printer.Done($"Removed {name} from {target.Name}. You can stop its node.");
        });
    }

    private static Command Replace(Verbs verbs)
    {
        var (group, member) = (Parameters.Group(), Member());
        var address = Parameters.Text("--address", "host:port", "The node's address, if it has changed.");
        const string Description =
            "Replace a member that lost its storage. Start its node first, with empty storage and bootstrap = join. Needs confirmation.";
        return verbs.Create("replace", Description, [group, member, address], async call =>
        {
            var (target, name) = (Target.Group(call.Get(group)), call.Get(member));
            var hasMoved = call.Get(address) is not null;
            var view = await call.Poll(() => GroupHealth.Read(call, target), seen => !IsSettling(seen, name, hasMoved), StartupGrace);
            var old = Require(view, name, " If a replacement was interrupted, finish it with smr members add.");
            CheckReplaceable(view, old, call.Get(address));
            var (at, kind) = (call.Get(address) ?? old.Text("address")!, old.Text("becomes") ?? old.Text("kind")!);
            await call.Confirm($"This removes {name} from {target.Name}, and adds the node at {at} as a new {kind} with that name.");

            await call.Api.Post(target, Route, new { Remove = name });
            try
            {
                await Join(call, target, name, at, kind);
                if (old.Number("priority") is > 0 and var priority)
                    await call.Api.Post(target, Route, new { Prioritize = new { Name = name, Priority = priority } });
            }
            catch (CommandException failure)
            {
                throw new CommandException(
                    ExitCode.Unknown,
                    $"{name} was removed, but adding it again is not complete: {failure.Message} "
                    + $"To continue, run: smr members add {target.Name} {name} {at} --kind {kind}");
            }

            call.Printer.Done($"Replaced {name}. It has the state and the events of {target.Name}.");
        });
    }

    private static Command CommitQuorum(Verbs verbs)
    {
        var group = Parameters.Group();
        var voters = new Argument<int>("size") { Description = "From 2 to a majority of the voters, or 0 for a majority." };
        const string Description = "Change the number of voters that must store a write. Needs confirmation.";
        return verbs.Create("commit-quorum", Description, [group, voters], async call =>
        {
            var (target, size) = (Target.Group(call.Get(group)), call.Get(voters));
            await call.Confirm(size == 0
                ? $"This makes writes and elections in {target.Name} need a majority."
                : $"After this, the loss of {size} voters of {target.Name} stops elections, and can lose acknowledged writes.");
            await call.Api.Post(target, "admin/commit-quorum", new { Size = size });
            call.Printer.Done($"A write to {target.Name} needs {(size == 0 ? "a majority" : $"{size} voters")}.");
        });
    }

    /// <summary>Returns true while a refusal might only mean that the member's node has just started, or that an election is on.</summary>
    private static bool IsSettling(JsonNode view, string name, bool hasMoved) => Find(view, name) is { } member
        && (view.Number("may_fail") < 0 || (member.Is("answers") ? member["said"].Text("role") == RoleNames.Recovering : !hasMoved));

    private static void CheckReplaceable(JsonNode view, JsonNode member, string? address)
    {
        var name = member.Text("name");
        if (view.Number("may_fail") < 0)
            throw new CommandException(
                ExitCode.Unavailable,
                $"{view.Text("group")} has no majority, so its members cannot change. Start the other members. If their storage is lost "
                + $"too, run: smr survivors {view.Text("group")}");
        if (member.Is("answers") && member["said"].Is("healthy"))
            throw new CommandException(
                ExitCode.Refused,
                $"{name} is healthy. To move it to another node, add that node under a new name, and then remove {name}.");
        if (member.Is("answers") && member["said"].Text("role") == RoleNames.Recovering)
            throw new CommandException(ExitCode.Unavailable, $"{name} is still reading its storage, which may be intact. Try again.");
        if (!member.Is("answers") && address is null)
            throw new CommandException(
                ExitCode.Unavailable,
                $"{name} does not answer at {member.Text("address")}. If its node is still starting, try again. Otherwise start it with "
                + "empty storage and bootstrap = join, or pass --address.");
    }

    /// <summary>Adds a member, and waits until it has its kind, the state and all events.</summary>
    private static async Task Join(Invocation call, Target group, string name, string address, string kind)
    {
        try
        {
            await call.Api.Post(group, Route, new { Add = new { Name = name, Address = address, Kind = kind } });
        }
        catch (CommandException failure) when (failure.Code == ExitCode.Unknown)
        {
            // Catching up can take longer than the node's request timeout.
        }

        await call.Await(
            $"Adding {name}",
            () => call.Api.Get(group.Route("members")),
            view => Find(view, name) is var member && member is not null && member.Text("kind") == kind
                && GroupHealth.ProblemOf(view, member).Text("kind") is null or "warning"
                && member["said"].Number("missing_events") == 0
                ? 0
                : 1 + (member.Number("behind") ?? 0) + (member?["said"].Number("missing_events") ?? 0),
            $"Check that its node runs at {address} with bootstrap = join, and watch: smr members list {group.Name}");
    }

    private static JsonNode? Find(JsonNode view, string name) => view.Items("members").Find(member => member.Text("name") == name);
}
