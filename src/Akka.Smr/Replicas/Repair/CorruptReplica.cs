using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Repair;
using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Replicas.Repair;

/// <summary>
/// A replica that has stopped for corrupt storage. It reads what is left, and asks the other members until <see cref="RepairRules"/> allow
/// a repair. Then it writes one event, and starts again with an empty log.
/// </summary>
internal sealed class CorruptReplica
{
    private readonly ReplicaContext _host;
    private readonly PeerSurvey _survey;
    private readonly string _cause;
    private readonly bool _hasLostEntries;
    private readonly Action _restart;
    private IActorRef? _worker;
    private Salvage? _found;

    // Until this time, a member that has not answered may still object.
    private TimeSpan _patientUntil;

    // The epoch of the latest recovery. It is stored, or this replica could revive the earlier group while the successor is unreachable.
    private long _latestEpoch;
    private GroupId? _givenUpFor;

    /// <param name="host">The replica.</param>
    /// <param name="cause">The description of the corruption.</param>
    /// <param name="core">The core that has run on the storage, or null.</param>
    /// <param name="isWriting">True if a write of that core was in flight.</param>
    /// <param name="restart">Starts the next incarnation.</param>
    public CorruptReplica(ReplicaContext host, string cause, RaftReplica? core, bool isWriting, Action restart)
    {
        (_host, _survey, _cause, _restart) = (host, new PeerSurvey(host), cause, restart);
        _hasLostEntries = core is { HasLostEntries: true };
        host.Health.Storage.BeginRepair("It looks for a member with intact data.", isCorruption: cause != FailoverTexts.LostMember);

        // The delay lets a write that the core has started reach the journal.
        host.Timers.StartSingleTimer(Signal.Tick, isWriting ? host.Settings.JournalRestartInterval : TimeSpan.Zero);
    }

    // A replica whose storage id is corrupt never votes under it again, and that of a standby does not vote at all.
    private bool MustStoreRecoveryFence => _found is { IsIdentityIntact: true, Group: { } group } && !_host.Site.HasCopies
        && _latestEpoch > Math.Max(group.Epoch, _found.RecoveryFenceEpoch);

    /// <summary>Returns the fault's description for as long as no obstacle is known.</summary>
    public static string Describe(string cause) => $"An automatic repair has started, so act only if this fault lasts. {cause}";

    /// <summary>Records a node that has sent a Raft message, which the member list may lack.</summary>
    public void OnContact(Address address) => _survey.AddContact(address.ToString());

    /// <summary>Promises to take no further part in a group before a successor. Returns false until that promise is durable.</summary>
    public bool FenceForRecovery(GroupId successor)
    {
        Learn(successor);
        return _found is not null && _worker is null;
    }

    /// <summary>Records the operator's consent to replace a log of an earlier epoch with this successor's.</summary>
    public void GiveUpFor(GroupId successor) => _givenUpFor = successor;

    /// <summary>Handles a message of the repair. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        switch (message)
        {
            case Signal.Tick when _found is null:
                _worker = _host.Context.ActorOnSameDispatcher(SalvageReader.Props(_host.Settings));
                return true;
            case Signal.Tick:
                Ask();
                Decide();
                return true;
            case Salvage found when _host.Sender.Equals(_worker):
                var hasLostEnd = _hasLostEntries || _host.Acknowledged.IsMissingFrom(found.Self?.Storage, found.Last?.Record.Number ?? 0);
                _worker = null;
                _found = found with { IsEndIntact = found.IsEndIntact && !hasLostEnd };
                _patientUntil = _host.Clock + _host.Settings.Raft.ElectionTimeoutMax;
                Ask();
                return true;
            case SurvivorReport report:
                OnReport(report);
                return true;
            case RepairStepFailed failed when _host.Sender.Equals(_worker):
                (_worker, _found) = (null, null);
                Report($"The storage has failed: {failed.Reason.TrimEnd('.')}.");
                _host.Timers.StartSingleTimer(Signal.Tick, _host.Settings.JournalRestartInterval);
                return true;
            case RepairWriter.Written when _host.Sender.Equals(_worker):
                _restart();
                return true;
            default:
                return false;
        }
    }

    private void Ask()
    {
        _survey.Ask(new RecoveryRequest(_host.Settings.Name, RecoveryStep.Inspect) { WantsAncestry = true });
        _host.Timers.StartSingleTimer(Signal.Tick, _survey.Interval);
    }

    private void OnReport(SurvivorReport report)
    {
        _survey.OnReport(report);
        Learn(report.Group with { Epoch = Math.Max(report.Group.Epoch, report.RecoveryFence.Epoch) });
        Decide();
    }

    private void Learn(GroupId latest)
    {
        if (latest.Id == _found?.Group?.Id)
            _latestEpoch = Math.Max(_latestEpoch, latest.Epoch);
        if (_worker is null && MustStoreRecoveryFence)
            _worker = _host.Context.ActorOnSameDispatcher(
                RecoveryFenceWriter.Props(_host.Settings, _found! with { RecoveryFenceEpoch = _latestEpoch }));
    }

    private void Decide()
    {
        var isPatient = _host.Clock < _patientUntil;
        if (_found is null || _worker is not null || (isPatient && _survey.Silent.Any()))
            return;
        var found = _found with { RecoveryFenceEpoch = Math.Max(_found.RecoveryFenceEpoch, _latestEpoch) };
        var rules = new RepairRules(found, _host.MemberEntryOf(new Identity(_host.Member, default)), _host.Site.Role == SiteRole.Standby)
        {
            Consent = DiscardFacts.ConsentFor(_host, found.Group ?? default, own: null),
            GivenUpFor = _givenUpFor,
            HoldsSlot = _host.Settings.Slot is not null,
        };
        var decision = _host.Site.Role is SiteRole.Halted or SiteRole.Promoting
            ? new RepairDecision.Refuse("Its site has halted, or is being promoted.")
            : rules.Decide(_survey.Reports);
        switch (decision)
        {
            case RepairDecision.Refuse refusal:
                Report(refusal.Reason);
                break;
            case RepairDecision.Wait wait when !isPatient:
                Report($"{wait.Reason} {_survey.Remedy}");
                break;
            case RepairDecision.Discard or RepairDecision.Replace:
                var replacement = (decision as RepairDecision.Replace)?.Replacement;
                var how = replacement is null ? "keeps its vote" : "takes a new storage id";
                _host.Announce(LogLevel.WarningLevel, $"member {_host.Settings.NodeName} {how}, and copies the data of another member.");
                _host.Timers.Cancel(Signal.Tick);
                _worker = _host.Context.ActorOnSameDispatcher(RepairWriter.Props(_host.Settings, _found, replacement));
                break;
            default:
                break;
        }
    }

    private void Report(string obstacle)
    {
        _host.Health.Storage.BeginRepair(obstacle);
        _host.Health.Report(ReplicaFault.StorageDamaged, $"The automatic repair waits, and keeps all data. {obstacle} Its cause: {_cause}");
    }

    private enum Signal
    {
        Tick,
    }
}
