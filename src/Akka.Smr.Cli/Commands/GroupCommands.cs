using System.CommandLine;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands <c>transfer</c> and <c>snapshot</c>.</summary>
internal static class GroupCommands
{
    public static Command Transfer(Verbs verbs)
    {
        var group = Parameters.Group();
        var to = Parameters.Text("--to", "member", "The new leader. By default the leader chooses the most suitable member.");
        return verbs.Create("transfer", "Transfer a group's leadership to another member.", [group, to], async call =>
        {
            // The group reports an unknown name like a member that has yet to catch up, as worth retrying.
            var target = Target.Group(call.Get(group));
            if (call.Get(to) is { } name)
                MembersCommands.Require(await call.Api.Get(target.Route("members")), name);
            await call.Api.Post(target, "admin/transfer", new { To = call.Get(to) });
            call.Printer.Done($"Transferred the leadership of {call.Get(group)} to {call.Get(to) ?? "another member"}.");
        });
    }

    public static Command Snapshot(Verbs verbs)
    {
        var group = Parameters.Group();
        var on = Parameters.Text("--on", "member", "The member that takes the snapshot. By default, the one on the node of --url.");
        return verbs.Create("snapshot", "Take a snapshot of a replica, so that it can trim its log.", [group, on], async call =>
        {
            await call.Api.Post(Target.Group(call.Get(group)), $"admin/snapshot?on={Uri.EscapeDataString(call.Get(on) ?? "")}");
            call.Printer.Done($"Took a snapshot of {call.Get(group)} on {call.Get(on) ?? "the node"}.");
        });
    }
}
