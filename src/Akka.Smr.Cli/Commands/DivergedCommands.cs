using System.CommandLine;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands under <c>diverged</c>.</summary>
internal static class DivergedCommands
{
    public static Command Define(Verbs verbs) =>
        new("diverged", "Repair a member whose results differ from those that the group has recorded.") { Replace(verbs), Accept(verbs) };

    private static Argument<string> Member() => Parameters.Name("member", "The diverged member.");

    private static Command Replace(Verbs verbs)
    {
        var (group, member) = (Parameters.Group(), Member());
        return verbs.Create("replace-state", "Give the member the leader's state. This loses nothing.", [group, member], async call =>
        {
            await call.Api.Post(Target.Group(call.Get(group)), "admin/replace-state", new { Name = call.Get(member) });
            call.Printer.Done($"{call.Get(member)} has the state of {call.Get(group)}.");
        });
    }

    private static Command Accept(Verbs verbs)
    {
        var (group, member) = (Parameters.Group(), Member());
        const string Description = "Make the member's results those of the group. This changes acknowledged data. Needs confirmation.";
        return verbs.Create("accept-results", Description, [group, member], async call =>
        {
            await call.Confirm(
                $"This replaces the state, the recorded replies and the events of {call.Get(group)} with what the code on "
                + $"{call.Get(member)} computes. It changes acknowledged data, and cannot be undone.");
            await call.Api.Post(Target.Group(call.Get(group)), "admin/accept-results", new { Name = call.Get(member) });
            call.Printer.Done($"{call.Get(member)} leads {call.Get(group)}, and the other members take its state.");
        });
    }
}
