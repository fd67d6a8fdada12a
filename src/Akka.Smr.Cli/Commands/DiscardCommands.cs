using System.CommandLine;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands under <c>discard</c>.</summary>
internal static class DiscardCommands
{
    public static Command Define(Verbs verbs) =>
        new("discard", "Give up data that a recovery or a promotion has left behind.")
        {
            Replica(verbs), Replicas(verbs), LostEvents(verbs),
        };

    private static Command Replica(Verbs verbs)
    {
        var group = Parameters.Group();
        var address = Parameters.Name("address", "The Akka.Remote address of the replica's node, which its fault names.");
        const string Description = "Make a superseded replica drop its data, so that it can be added again. Needs confirmation.";
        return verbs.Create("replica", Description, [group, address], async call =>
        {
            var (name, node) = (call.Get(group), call.Get(address));
            await call.Confirm(
                $"This discards the commands and events of {name} that only the replica at {node} has. Copy its storage first if you "
                + "need them.");
            await call.Api.Post(Target.Group(name), "admin/discard-replica", new { Address = node, DiscardLostCommands = true });
            call.Printer.Done($"The replica of {name} at {node} is empty. Add it with smr members add, unless it belongs to a region.");
        });
    }

    private static Command Replicas(Verbs verbs)
    {
        var region = Parameters.Region();
        var node = Parameters.Name("node", "The name of the node, which the fault of its replicas names.");
        const string Description = "Make a node drop all its superseded replicas of a region. Needs confirmation.";
        return verbs.Create("replicas", Description, [region, node], async call =>
        {
            var (name, owner) = (call.Get(region), call.Get(node));
            await call.Confirm(
                $"This discards the commands and events of {name} that only {owner} has. Copy its storage first if you need them.");
            var done = await call.Api.Post(Target.Region(name), "admin/discard-replicas", new { Node = owner, DiscardLostCommands = true });
            call.Printer.Done($"Discarded: {done.Items("discarded").Count}. {owner} has no superseded replica of {name} any more.");
        });
    }

    private static Command LostEvents(Verbs verbs)
    {
        var group = Parameters.Group();
        const string Description = "Give up the published events that no member has, and all older ones. Needs confirmation.";
        return verbs.Create("lost-events", Description, [group], async call =>
        {
            var name = call.Get(group);
            await call.Confirm($"This deletes all events of {name} up to the last one that its members lack, at both sites.");
            await call.Api.Post(Target.Group(name), "admin/discard-lost-events", new { });
            call.Printer.Done($"No member of {name} lacks events.");
        });
    }
}
