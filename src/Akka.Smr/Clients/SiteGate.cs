using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Clients;

/// <summary>Rejects the requests that only the primary site can serve, so that callers at a standby need not wait for a timeout.</summary>
internal sealed class SiteGate(ActorSystem system, GroupSettings group)
{
    private const string OnValidator = "This node is a validator. Its own replica serves only event streams, backups without a leader, and "
        + "queries with ReadConsistency.Local or ReadBound.AtLeast. Send other commands and queries through a ByzantineClient. "
        + "Validators have no named subscriptions, because one reader could hold back the events of all. Store the position yourself.";

    private readonly SiteContext? _site = SiteContext.Of(system) is var site && site.Covers(group.Owner) ? site : null;

    /// <summary>Returns the reason to reject a request, or null. A request of unknown kind is checked again once that is known.</summary>
    public string? RefusalOf(PendingRequest request, MessageKind kind)
    {
        if (group.ExternalOrder is not null)
            return kind == MessageKind.None || (kind == MessageKind.Query && request.MayBeStale) ? null : OnValidator;
        if (_site?.View is not { Role: SiteRole.Standby or SiteRole.Promoting or SiteRole.HandingOver or SiteRole.Halted } view)
            return null;
        if (view.Role != SiteRole.Halted
            && (kind == MessageKind.None || (kind == MessageKind.Query && (request.MayBeStale || view.Role == SiteRole.HandingOver))))
            return null;
        return Describe(view);
    }

    /// <summary>Returns the reason to reject an admin request that needs a leader, or null. A standby can back up its own log.</summary>
    public string? RefusalOf(AdministrationRequest request)
    {
        var needsLeader = request.IsForLeader
            || request.Message is ReadBackup { Step: BackupStep.Read or BackupStep.Prepare, Cursor.IsEmpty: true };
        if (needsLeader && group.ExternalOrder is not null)
            return OnValidator;
        return _site?.View is { Role: SiteRole.Standby or SiteRole.Halted } view
            && (needsLeader || (request.Message is ReadBackup && view.Role == SiteRole.Halted))
                ? Describe(view)
                : null;
    }

    private string Describe(SiteView view)
    {
        var (own, primary) = (_site!.Settings.Name, view.Record.Primary);
        return view.Contest ?? view.Role switch
        {
            SiteRole.Halted => $"The site {own} has halted, because {primary} was promoted. Send the request to {primary}.",
            SiteRole.HandingOver => $"The site {own} is switching over to {primary}. Send the request to {primary}.",
            SiteRole.Promoting => $"The site {own} is being promoted. Send the request again when that has completed.",
            _ => $"The site {own} is the standby. It serves only event streams, and queries with ReadConsistency.Local or, outside "
                + $"regions, ReadBound.AtLeast. Send other requests to the primary, {primary}.",
        };
    }
}
