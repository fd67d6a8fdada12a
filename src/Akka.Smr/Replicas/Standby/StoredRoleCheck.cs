using Akka.Smr.Protocol.Sites;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Replicas.Standby;

/// <summary>
/// Keeps a replica from starting if its group has belonged to both sites, and the settings alone have ended that. It would ignore the
/// site's role and lease, so both sites could acknowledge commands.
/// </summary>
/// <param name="host">The replica.</param>
/// <param name="fail">Called with the reason why the replica does not start.</param>
internal sealed class StoredRoleCheck(ReplicaContext host, Action<string> fail)
{
    private const string Consequence = "The replica does not start, because both sites could acknowledge commands. Its data is intact.";

    private readonly SiteContext _site = SiteContext.Of(host.Context.System);
    private readonly StoredRoles _roles = StoredRoles.Of(host.Context.System);
    private readonly string _entry = SiteInventory.EntryOf(host.Settings.Name, host.Settings.Owner);
    private Action? _proceed;

    /// <summary>Calls <paramref name="proceed"/> unless the replica must not start.</summary>
    public void Start(bool hasData, Action proceed)
    {
        _proceed = proceed;
        if (host.IsFollowed || (hasData && _site.Settings.IsEnabled))
            _roles.KeepIn(host.Settings);
        if (host.IsFollowed || !hasData || _site.Settings.IgnoresStoredRole)
            Finish(null);
        else if (_site.Settings.IsEnabled)
            CheckLocalGroup();
        else
            _roles.ReaderFor(host.Settings).Tell(new StoredRoleReader.Read(), host.Me);
    }

    /// <summary>Handles a message of a pending check. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        if (_proceed is null || message is not (Signal.CheckDue or StoredRoleReader.Result))
            return false;
        if (message is StoredRoleReader.Result result)
            Finish(RefusalWithoutSites(result));
        else
            CheckLocalGroup();
        return true;
    }

    // A state of version 1.1.0 has no inventory, so it applies to every group.
    private string? RefusalWithoutSites(StoredRoleReader.Result result) => result switch
    {
        { Failure: { } failure } => $"Cannot read from the snapshot store whether this node belongs to a site: {failure}",
        { State: { } state } when state.Inventory?.Held.Contains(_entry) != false && SiteBinding.ReasonOf(state) is { } reason =>
            $"{reason} But akka.smr.site.name is empty. {Consequence} Restore the section akka.smr.site. If the other site is stopped "
            + "permanently, or this storage is a copy for another deployment, set akka.smr.site.ignore-stored-role = on instead.",
        _ => null,
    };

    /// <summary>Waits until the site actor has read its state, and has removed the group from its inventory.</summary>
    private void CheckLocalGroup()
    {
        var stored = _site.Stored;
        if (stored is not null && stored.Inventory?.Held.Contains(_entry) != true)
        {
            Finish(null);
        }
        else if (stored is not null && _site.View.Role != SiteRole.Starting && SiteBinding.ReasonOf(stored) is { } reason)
        {
            Finish(
                $"{reason} But akka.smr.site.local-groups now lists {host.Settings.Owner}, and {_site.Settings.OtherName} has not "
                + $"reported the same. {Consequence} Remove it from that list, or list it on all nodes of both sites.");
        }
        else
        {
            host.Timers.StartSingleTimer(Signal.CheckDue, host.Settings.IntroductionInterval);
        }
    }

    private void Finish(string? refusal)
    {
        var proceed = _proceed!;
        _proceed = null;
        if (refusal is null)
            proceed();
        else
            fail(refusal);
    }

    private enum Signal
    {
        CheckDue,
    }
}
