using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Core;

namespace Akka.Smr.Sites;

/// <summary>Makes the requests of one operator's call, through this node's site actor.</summary>
/// <param name="anchor">A client whose proxy is the site actor.</param>
/// <param name="clients">Returns the client of a group that was started on this node, or null.</param>
/// <param name="progress">Receives a sentence for each step.</param>
/// <param name="cancellationToken">Cancels the call.</param>
internal sealed class SiteCalls(
    SmrClient anchor, Func<string, SmrClient?> clients, IProgress<string>? progress, CancellationToken cancellationToken)
{
    public ActorSystem System => anchor.System;

    public IActorRef Actor => anchor.Proxy;

    public SiteContext Site { get; } = SiteContext.Of(anchor.System);

    public SiteSettings Settings => Site.Settings;

    public IProgress<string>? Progress => progress;

    public CancellationToken CancellationToken => cancellationToken;

    /// <summary>Asks the running nodes again if others are down, because their first reports have aged during the wait for those.</summary>
    public async Task<SiteStatus> Status()
    {
        var nodes = Settings.Nodes.Concat(Settings.OtherNodes).Select(static node => node.Address).ToList();
        var picture = Site.View is { TakesCalls: true, Record: var record }
            ? await Inspect(record, nodes).ConfigureAwait(false)
            : throw SiteErrors.RoleUnknown();
        if (picture.Addresses.Count() != nodes.Count)
            picture = await Inspect(picture.Record, picture.Addresses).ConfigureAwait(false);
        return picture.ToStatus();
    }

    /// <summary>Resumes the timers and effects that a promotion has suspended.</summary>
    public async Task Resume()
    {
        var picture = Site.View is { Role: SiteRole.Primary, Record: var record }
            ? await Inspect(record, Settings.Nodes.Select(static node => node.Address)).ConfigureAwait(false)
            : throw SiteErrors.Refused($"The site {Settings.Name} has the role {Site.View.Role}. Resume the primary.");
        var (groups, regions) = GroupOwners.Of(picture.Groups);
        foreach (var region in regions)
            await ParticipantOf(region).Resume(cancellationToken).ConfigureAwait(false);
        foreach (var client in groups.Select(clients).OfType<SmrClient>())
        {
            if (await client.ResumeAfterRestore(cancellationToken).ConfigureAwait(false) is { IsDone: false } failed)
                throw SiteErrors.Unavailable($"The group {client.Group} has not resumed, so call again. {failed.Detail}");
        }

        if (Array.FindAll(groups, group => clients(group) is null) is [_, ..] elsewhere)
        {
            throw SiteErrors.Unavailable(
                $"This node has not started {SitePicture.List(elsewhere)}. All other groups have resumed. Call ResumeAfterRestore for "
                + "those on a node that runs them.");
        }
    }

    public ISiteParticipant ParticipantOf(string region) =>
        Site.Local.Regions.GetValueOrDefault(region) ?? throw SiteErrors.Refused(SiteErrors.MissingRegion(region));

    /// <summary>Returns the driver of a group's recovery. It needs no proxy of that group on this node.</summary>
    public GroupRecovery RecoveryOf(string group, CutPosition? cut = null, long? replacedEpoch = null) =>
        new(anchor.For(group), progress, cancellationToken) { Cut = cut, ReplacedEpoch = replacedEpoch };

    /// <summary>Sends a request to some nodes, and returns the reports of those that have answered.</summary>
    public Task<List<SiteReport>> Survey(SiteRequest request, IEnumerable<string> addresses, TimeSpan delay = default) =>
        Ask<List<SiteReport>>(caller => new SiteSurveyRequest(request, [.. addresses], caller) { Delay = delay });

    /// <summary>Sends a message to the site actor, and returns the answer.</summary>
    public async Task<T> Ask<T>(Func<RequestCompletion, object> message)
    {
        var caller = anchor.Calls.NewCaller<T>(cancellationToken);
        Actor.Tell(message(caller), ActorRefs.NoSender);
        var result = await caller.Result.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsDone ? result.Value! : throw new SmrRejectedException(SmrRejection.NodeLeaving, result.Detail ?? "");
    }

    private async Task<SitePicture> Inspect(SiteRecord record, IEnumerable<string> addresses)
    {
        var reports = await Survey(new SiteRequest(1, SiteStep.Update, record) { WantsSettings = true }, addresses).ConfigureAwait(false);
        return new SitePicture(Settings, record, reports, System.Scheduler.Now);
    }
}
