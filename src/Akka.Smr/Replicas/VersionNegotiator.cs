using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas;

/// <summary>
/// Brings the group to the newest version of its state machine that all members can run. The leader asks them, and says so in the log; there is
/// no way back. A member that is down is waited for, unless nobody could run a command in the version in force.
/// </summary>
internal sealed class VersionNegotiator(IReplicaIncarnation life)
{
    // A log that is read as a whole is copied as a whole.
    private const int PortionEntries = 4096;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ReplicaContext _host = life.Host;
    private readonly Dictionary<Identity, int> _newestOf = [];
    private string? _lastWait;
    private int _ownNewest = 1;
    private int _announced = 1;
    private bool _canRun = true;
    private TimeSpan _leadsSince;

    // Where the last change of the version stands in the log that there was at the start; zero once that does not matter.
    private LogIndex _recorded;

    /// <summary>The version in force.</summary>
    public int InForce { get; private set; } = 1;

    /// <summary>
    /// Whether another version has entered the log and is not in force here yet. Until it is, nobody can say whether a command behind it can be
    /// run, so a leader lets none in.
    /// </summary>
    public bool IsChanging => _announced > InForce;

    /// <summary>
    /// Whether the log that this replica has started with holds another version, which it has not come to yet. What its state machine handles until
    /// then is not what the group handles.
    /// </summary>
    public bool IsCatchingUp
    {
        get
        {
            // What is no longer there was never committed.
            if (life.Core.AppliedIndex >= _recorded || life.Core.Read(_recorded, _recorded, int.MaxValue).Span is not [var entry] || entry.Kind != EntryKind.MachineVersion)
                _recorded = LogIndex.Zero;
            return _recorded > LogIndex.Zero;
        }
    }

    private int Newest => _host.Settings.StateMachineVersionLimit is > 0 and var limit ? Math.Min(limit, _ownNewest) : _ownNewest;

    /// <summary>The state machine says which version is in force, and what it could run.</summary>
    public void Hear(MachineStarted started)
    {
        // What a backup brings is of a version of its own.
        if (started.AwaitsBackup)
            return;
        (InForce, _ownNewest, _canRun) = (started.Version, started.Newest, started.Reader is not null);
        Look();
    }

    /// <summary>The replica starts with this log.</summary>
    public void Begin() => _recorded = LastChange().At;

    /// <summary>This replica leads from now on: the log may hold what it has not applied yet.</summary>
    public void BeginToLead()
    {
        _newestOf.Clear();
        _leadsSince = _host.Clock;
        _announced = Math.Max(InForce, LastChange().Version);
    }

    /// <summary>The newest version that the log names behind what is applied, and where; zeros if there is none.</summary>
    private (int Version, LogIndex At) LastChange()
    {
        var core = life.Core;
        var last = (Version: 0, At: LogIndex.Zero);
        for (var next = core.AppliedIndex.Next; next <= core.LastEntry.Index;)
        {
            var entries = core.Read(next, core.LastEntry.Index, PortionEntries);
            if (entries.IsEmpty)
                break;
            foreach (var entry in entries.Span)
            {
                if (entry.Kind == EntryKind.MachineVersion && VersionChange.TryDecode(entry.Payload.Span, out var version))
                    last = (Math.Max(last.Version, version), entry.Index);
            }

            next = entries.Span[^1].Index.Next;
        }

        return last;
    }

    /// <summary>A leader asks.</summary>
    public void Answer(GetSupportedVersion question)
    {
        if (question.Group == life.Core.Group)
            _host.Sender.Tell(new VersionKnown(question.Group, life.Self, Newest), _host.Me);
    }

    /// <summary>A member has answered.</summary>
    public void Hear(VersionKnown answer)
    {
        if (answer.Group != life.Core.Group || life.Core.Configuration?.Find(answer.From) is null)
        {
            _host.Metrics.Drop("stranger");
            return;
        }

        _newestOf[answer.From] = answer.Newest;
        Decide();
    }

    /// <summary>Sees whether there is a newer version to go to, and asks who has not said yet that it can run it.</summary>
    public void Look()
    {
        if (life.Role != RoleKind.Leader || Newest <= InForce)
            return;
        var question = new GetSupportedVersion(life.Core.Group);
        foreach (var member in Others())
        {
            if (_newestOf.GetValueOrDefault(member.Identity) < Newest && life.Core.VersionReadBy(member.Identity) >= EntryCodec.WorldVersion)
                _host.Book.Tell(member.Identity, question, _host.Me);
        }

        var again = ReplicaSignals.LookAtVersions.Instance;
        _host.Timers.StartSingleTimer(again, again, _canRun ? Interval : _host.Settings.Raft.HeartbeatInterval);
        Decide();
    }

    private void Decide()
    {
        if (life.Role != RoleKind.Leader || Newest <= InForce || IsChanging)
            return;
        var version = Newest;
        var waitsFor = new List<string>();
        foreach (var member in Others())
        {
            if (_newestOf.TryGetValue(member.Identity, out var newest))
                version = Math.Min(version, newest);
            else if (_canRun || _host.Clock < _leadsSince + _host.Settings.Raft.ElectionTimeoutMin)
                waitsFor.Add(_host.Book.NameOf(member.Id) ?? $"{member.Id}");
        }

        if (waitsFor.Count > 0 || version <= InForce)
        {
            Say(waitsFor);
            return;
        }

        var before = life.Core.LastEntry;
        life.Step(Input.Proposed(new[] { new Proposal(life.NextNumber(), EntryKind.MachineVersion, VersionChange.Encode(version)) }));
        if (life.Core.LastEntry != before)
            _announced = version;
    }

    private void Say(List<string> silent)
    {
        var older = Others().Where(member => _newestOf.TryGetValue(member.Identity, out var newest) && newest <= InForce).Select(member => _host.Book.NameOf(member.Id));
        var wait = string.Join(", ", silent.Concat(older).Order(StringComparer.Ordinal));
        if (wait == _lastWait)
            return;
        _lastWait = wait;
        _host.Log.Info("Group {0} stays with version {1} of its state machine until these members can run a newer one: {2}.", _host.Settings.Name, InForce, wait);
    }

    private IEnumerable<Member> Others() =>
        life.Core.Configuration is { } configuration ? configuration.Members.ToArray().Where(member => !member.IsWitness && member.Identity != life.Self) : [];
}
