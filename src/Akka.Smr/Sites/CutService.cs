using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Sites.Core;

namespace Akka.Smr.Sites;

/// <summary>
/// Serves the standby's requests at a node of the primary. The cut covers every group that any node of this site is known to run, so a
/// group that the standby lacks cannot go unnoticed.
/// </summary>
internal sealed class CutService(IActorContext context, SiteContext site, SitePeers peers) : IDisposable
{
    private const int Attempts = 3;

    private readonly ActorSystem _system = context.System;
    private readonly IActorRef _self = context.Self;
    private readonly IActorRef _rounds = context.ActorOnSameDispatcher(CutRound.Props(site.Settings));
    private readonly CancellationTokenSource _stopped = new();

    public void Dispose()
    {
        _stopped.Cancel();
        _stopped.Dispose();
    }

    /// <summary>Executes a step, and sends the report. It reads the site actor's state only before its first wait.</summary>
    public async Task Serve(SiteRequest request, SiteReport report, IActorRef requester)
    {
        var own = GroupOwners.Of(site.Local.Replicas.Values);
        var groups = Covered(own.Groups.Concat(request.Groups).Concat(peers.OfOwnSite.SelectMany(static hello => hello.Groups)));
        var regions = Covered(own.Regions.Concat(request.Regions).Concat(peers.OfOwnSite.SelectMany(static hello => hello.Regions)));
        var (record, cancellationToken) = (report.State.Record, _stopped.Token);
        try
        {
            if (record.RoleOf(site.Settings.Name) is not (SiteRole.Primary or SiteRole.HandingOver) and var role)
                throw Failed($"its site has the role {role}.");

            // A caller of any version shows this refusal, before its switch-over has changed anything.
            if (site.VersionWarning is { } outdated && (request.Step == SiteStep.Prepare || site.IsOutdated($"{requester.Path.Address}")))
                throw Failed(outdated);
            var participants = regions.Select(region => (Name: region, Participant: site.Local.Regions.GetValueOrDefault(region)
                ?? throw Failed($"it has not started the region {region}. Start the region or its proxy on a listed node."))).ToList();
            if (request.Step == SiteStep.Prepare)
                await Task.WhenAll(participants.Select(region => region.Participant.Prepare(cancellationToken))).ConfigureAwait(false);
            else
                report = report with { Taken = await Take(record.Term, groups, participants, cancellationToken).ConfigureAwait(false) };
        }
        catch (Exception failure)
        {
            var action = request.Step == SiteStep.Prepare ? "prepare the switch-over" : "take a cut";
            report = report with
            {
                Problem = $"The node {report.Node} of the primary can't {action}: {failure.Message}",
                ProblemCode = (failure as StepFailedException)?.Code ?? ReasonCode.Other,
            };
        }

        requester.Tell(report, _self);
    }

    /// <summary>Returns the regions to service that were prepared, and tells the site actor the result.</summary>
    public async Task ReleaseRegions()
    {
        var (hasSucceeded, cancellationToken) = (true, _stopped.Token);
        foreach (var (region, participant) in site.Local.Regions)
        {
            try
            {
                await participant.Release(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                hasSucceeded = false;
                _system.Log.Warning(
                    "The region {0} was prepared for a switch-over that has not begun, and makes no moves or backups. Its release is "
                    + "retried. {1}", region, failure.Message);
            }
        }

        _self.Tell(new SiteInput.RegionsReleased(hasSucceeded), ActorRefs.NoSender);
    }

    private static StepFailedException Failed(string why, ReasonCode code = ReasonCode.None) =>
        new(why, code == ReasonCode.None ? ReasonCode.Other : code);

    private string[] Covered(IEnumerable<string> owners) => [.. owners.Distinct().Where(site.Covers).Order(StringComparer.Ordinal)];

    private async Task<SiteCut> Take(
        long term, string[] groups, List<(string Name, ISiteParticipant Participant)> regions, CancellationToken cancellationToken)
    {
        string[] nodes = [.. site.Settings.Nodes.Select(static node => node.Address)];
        var before = await Describe().ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            var caller = new TaskRequestCompletion<SiteCut>(Continuations.In(_system));
            caller.StopWaitingWith(cancellationToken, CancellationToken.None);
            List<ScopedGroup> all =
                [.. groups.Select(group => new ScopedGroup(group, nodes)), .. before.SelectMany(static one => one.Groups)];
            _rounds.Tell(new CutRound.Start(all, caller), ActorRefs.NoSender);
            var result = await caller.Result.ConfigureAwait(false);
            if (!result.IsDone)
                throw Failed(result.Detail ?? "the node is stopping.", result.Code);

            // A region may have created a shard, and given it slices, since it was described.
            var after = await Describe().ConfigureAwait(false);
            if (after.Select(static scope => scope.Version).SequenceEqual(before.Select(static scope => scope.Version)))
                return result.Value! with { Term = term };
            before = attempt < Attempts ? after : throw Failed("the plan of a region changed during each attempt.");
        }

        Task<SiteScope[]> Describe() => Task.WhenAll(regions.Select(region => region.Participant.Describe(cancellationToken)));
    }

    private sealed class StepFailedException(string message, ReasonCode code) : Exception(message)
    {
        public ReasonCode Code => code;
    }
}
