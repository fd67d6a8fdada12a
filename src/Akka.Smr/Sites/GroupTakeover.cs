using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Sites.Core;
using Members = Akka.Smr.Raft.Membership.Configuration;

namespace Akka.Smr.Sites;

/// <summary>Founds, moves and adopts the groups of a site that is becoming the primary, for one call.</summary>
internal sealed class GroupTakeover(SiteCalls calls)
{
    // A repeated attempt asks for the same members, because another target would replace the pending change.
    private readonly Dictionary<string, PlannedMove> _moves = new(StringComparer.Ordinal);

    /// <inheritdoc cref="CallWork.Found" />
    public Task Found(CallWork.Found work) => Task.WhenAll(work.Groups.Select(group => Found(group, work)));

    /// <inheritdoc cref="CallWork.Move" />
    public async Task<IReadOnlyList<string>> Move(CallWork.Move work)
    {
        var attempts = await Task.WhenAll(work.Groups.Select(group => Move(group, _moves.GetValueOrDefault(group), work)))
            .ConfigureAwait(false);
        foreach (var (group, attempt) in work.Groups.Zip(attempts))
            _moves[group] = attempt.Plan;
        return [.. work.Groups.Where((_, index) => !attempts[index].HasMoved)];
    }

    /// <inheritdoc cref="CallWork.Adopt" />
    public async Task Adopt(CallWork.Adopt work)
    {
        var picture = work.Picture;
        foreach (var region in GroupOwners.Of(picture.Groups).Regions)
        {
            var groups = picture.Groups.Where(group => group.Owner == region).Select(static group => group.Name).ToList();
            var members = await Task.WhenAll(groups.Select(group => MembersOf(group, picture))).ConfigureAwait(false);
            await calls.ParticipantOf(region).Adopt(
                groups.Zip(members).Where(static group => group.Second.Count > 0).ToDictionary(), work.Options, calls.Progress,
                calls.CancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="CallWork.ReadForks" />
    public async Task<Dictionary<string, long>> ReadForks(CallWork.ReadForks work)
    {
        var replaced = work.Picture.Decision?.ReplacedEpoch ?? 0;
        var answers = await Task.WhenAll(work.Groups.Select(group => calls.RecoveryOf(group).Survey(
                new RecoveryRequest(group, RecoveryStep.Inspect), [.. work.Picture.AddressesOf(group)], IsSuccessor, needsOnlyOne: true)))
            .ConfigureAwait(false);
        return work.Groups.Zip(answers.Select(reports => reports.Find(IsSuccessor))).Where(static group => group.Second is not null)
            .ToDictionary(static group => group.First, static group => group.Second!.Gap.After);

        bool IsSuccessor(SurvivorReport report) => report.Group.Epoch > replaced && report.Gap != default;
    }

    private static IEnumerable<Identity> IdentitiesOf(Members members) => members.Members.ToArray().Select(static one => one.Identity);

    private async Task Found(string group, CallWork.Found work)
    {
        var (decision, picture) = (work.Decision, work.Picture);
        var cut = decision.KeepsWholeLogs ? null : decision.Cut?.Find(group);
        var recovery = calls.RecoveryOf(group, cut, decision.ReplacedEpoch ?? picture.Record.HaltedEpoch);
        var survivors = await recovery.Inspect([.. picture.AddressesOf(group)], discovers: false).ConfigureAwait(false);

        // An earlier call has founded the successor.
        if (!survivors.NeedsRecovery)
            return;

        var plan = survivors.ToPlan();
        var members = survivors.Participants.OrderByDescending(report => report == survivors.Source)
            .ThenBy(static report => report.Self.IsWitness).Select(SurvivorSet.NameOf);
        var count = Math.Min(Members.MaxVoters, 2 * survivors.Participants.Count(static report => !report.Self.IsWitness));
        var options = new RecoveryOptions { MissingMembersAreStopped = true, Members = [.. members.Take(count)], Revision = work.Revision };
        await recovery.Recover(plan, options).ConfigureAwait(false);
    }

    /// <summary>Makes this site's replicas the members of a group. That replaces a change that is pending.</summary>
    private async Task<(PlannedMove Plan, bool HasMoved)> Move(string group, PlannedMove? plan, CallWork.Move work)
    {
        plan ??= await Plan(group, work).ConfigureAwait(false);
        var target = plan.Target;
        var request = new RecoveryRequest(group, RecoveryStep.Move) { Configuration = target, Round = (ulong)work.Picture.Record.Term };
        var reports = await calls.RecoveryOf(group).Survey(request, plan.Addresses, HasMoved, needsOnlyOne: true).ConfigureAwait(false);
        return (plan, reports.Exists(HasMoved));

        bool HasMoved(SurvivorReport report) => report is { IsLeader: true, Configuration: { IsJoint: false, Intent: null } members }
            && target.Find(report.Self.Identity) is not null && IdentitiesOf(members).SequenceEqual(IdentitiesOf(target));
    }

    private async Task<PlannedMove> Plan(string group, CallWork.Move work)
    {
        var survivors = await calls.RecoveryOf(group).Inspect([.. work.Picture.AddressesOf(group)], discovers: false).ConfigureAwait(false);
        var own = survivors.Participants.Where(static report => report.HasData).OrderBy(static report => report.Self.IsWitness)
            .Take(Members.MaxVoters).ToList();
        if (own is not [{ Self.IsWitness: false } first, ..])
        {
            throw SiteErrors.Unavailable(
                $"No replica of {group} at {calls.Settings.Name} has answered with data. {SiteErrors.Interrupted(calls.Settings)}");
        }

        // The configuration and the cut still have the old address of a member that has just started at a new one. Without a cut,
        // the leader can be on any node, because this site's replicas may have missed the move that is reversed.
        var members = first.Configuration?.Members.ToArray() ?? [];
        var running = work.Picture.Others
            .Where(node => work.Cut is null || members.Any(member => MemberNames.NameOf(member) == node.Node));
        return new PlannedMove(
            Members.Create(own.Select(static report => report.Self)),
            [
                .. own.Select(SurvivorSet.AddressOf).Union(work.Cut?.Find(group)?.Addresses ?? [])
                    .Union(members.Select(MemberNames.AddressOf)).Union(running.Select(static node => node.Address)),
            ]);
    }

    /// <summary>Returns the voters of a group that runs at this site; none for a copy that has not become a group.</summary>
    private async Task<IReadOnlyList<MemberAddress>> MembersOf(string group, SitePicture picture)
    {
        var survivors = await calls.RecoveryOf(group).Inspect([.. picture.AddressesOf(group)], discovers: false).ConfigureAwait(false);
        var members = survivors.Source?.Configuration?.Members.ToArray() ?? [];
        return members.Any(member => survivors.Find(member) is not null)
            ? [.. members.Select(static member => new MemberAddress(MemberNames.NameOf(member), MemberNames.AddressOf(member)))]
            : [];
    }

    private sealed record PlannedMove(Members Target, string[] Addresses);
}
