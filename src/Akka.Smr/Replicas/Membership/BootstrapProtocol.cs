using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Lets a replica with empty storage find or create its group. The replica repeatedly sends a hello to all expected members. Once all have
/// responded, the founder, which has the lowest member id, creates the initial configuration. A member of an existing group replies that
/// the group exists. The expected members are those of the static list, or the oldest nodes of the cluster. Nodes that disagree about them
/// also disagree about the founder, so two partitions can bootstrap two groups. Such groups stop when they meet.
/// </summary>
internal sealed class BootstrapProtocol
{
    private readonly GroupSettings _settings;
    private readonly SortedDictionary<MemberId, BootstrapHello> _hellos = [];

    // The members that have no group, and only wait to be added to one.
    private readonly SortedDictionary<MemberId, Member> _abstaining = [];
    private RestorePoint? _archived;

    /// <param name="settings">The group's settings.</param>
    /// <param name="self">This member.</param>
    /// <param name="isAllowed">The first value of <see cref="IsAllowed"/>.</param>
    public BootstrapProtocol(GroupSettings settings, Member self, bool isAllowed = true)
    {
        _settings = settings;
        IsAllowed = isAllowed;
        Expected = settings.Members;
        Self = self;
        OnHello(CreateHello());
    }

    /// <summary>Returns a restore setting that forbids the bootstrap, with the remedy; null if there is none.</summary>
    public Func<string?>? FindMisplacedRestore { get; init; }

    /// <summary>This member.</summary>
    public Member Self { get; }

    /// <summary>True if the start-up verdict allows a bootstrap.</summary>
    public bool IsAllowed { get; set; }

    /// <summary>True if this replica may take part in a bootstrap.</summary>
    public bool MayBootstrap => IsAllowed && (IsByCluster || Expected.Any(member => member.Name == _settings.NodeName));

    /// <summary>The members that bootstrap the group; empty until the cluster has enough nodes.</summary>
    public IReadOnlyList<MemberAddress> Expected { get; private set; }

    /// <summary>The expected members that have not offered to take part.</summary>
    public IEnumerable<MemberAddress> Awaited => Expected.Where(member => !_hellos.Values.Any(hello => Is(hello.Self, member)));

    /// <summary>True if another expected member has empty storage, but takes no part.</summary>
    public bool HasAbstainingPeer => Peers.Any(IsAbstaining);

    /// <summary>True if every expected member has reported that its storage belongs to no group.</summary>
    public bool AreAllEmpty => Expected.Count > 0 && Expected.All(HasNoGroup);

    /// <summary>The members to send the hello to.</summary>
    public IEnumerable<MemberAddress> Peers => Expected.Where(member => !Is(Self, member));

    private bool IsByCluster => _settings.BootstrapExpect > 0;

    /// <summary>
    /// The reason why the group cannot be bootstrapped although all members have responded, such as differing member lists; null if there
    /// is none.
    /// </summary>
    public string? BlockingReason { get; private set; }

    /// <summary>True if this replica or a member that it has heard from expects a restore.</summary>
    public bool IsRestoreExpected => Restores || _hellos.Values.Any(static hello => hello.Restores);

    /// <summary>
    /// True if the region may replace a member before the bootstrap. That member may have bootstrapped the shard already, so no replica
    /// may count for both its group and that of the remaining members.
    /// </summary>
    private bool MayLoseMember => _settings is { IsShard: true, FollowCluster: true };

    private ulong MembersHash =>
        MayLoseMember ? Fnv.Hash64(string.Join(',', Expected.Select(static member => member.Name).Order(StringComparer.Ordinal))) : 0;

    private bool Restores => _settings.RestoreFrom.Length > 0;

    /// <summary>Creates this replica's hello.</summary>
    public BootstrapHello CreateHello() => new(_settings.Name, Self, MayBootstrap, default)
    {
        Restores = Restores || FindMisplacedRestore?.Invoke() is not null,
        BackupId = Restores && !_settings.IsShard ? TryOpen()?.Id ?? "" : "",
        RestoreAt = _settings.RestoreAt,
        RestoreAtTime = _settings.RestoreAtTime is { } time ? Timestamps.Show(time) : "",
        RestoreRevision = _settings.IsShard ? 0 : _settings.RestoreRevision,
        MembersHash = MembersHash,
    };

    /// <summary>Returns true if this replica may join a new group at the word of the member with this address.</summary>
    public bool Accepts(Raft.Membership.Configuration founded, string sender)
    {
        var replaced = founded.Members.ToArray().Where(member => MayLoseMember && !Expected.Any(expected => Is(member, expected)));
        return founded.Find(Self.Identity) is not null && replaced.All(member => MemberNames.AddressOf(member) != sender);
    }

    /// <summary>Returns the member of a bootstrapped configuration that supports the lowest feature level.</summary>
    public (string Name, int Level) OldestMemberOf(Raft.Membership.Configuration founded) => founded.Members.ToArray()
        .Select(member => (Name: MemberNames.NameOf(member), Level: _hellos[member.Id].SupportedVersion)).MinBy(static one => one.Level);

    /// <summary>Sets the expected members to the oldest nodes of the cluster, once enough have joined.</summary>
    public void Expect(IReadOnlyList<MemberAddress> oldest)
    {
        if (IsByCluster)
            Expected = oldest;
    }

    /// <summary>
    /// Records a member's hello. The latest one counts, because the member's storage may have been wiped in the meantime.
    /// </summary>
    public void OnHello(BootstrapHello hello)
    {
        if (MayLoseMember && hello.MembersHash != 0 && hello.MembersHash != MembersHash)
            return;
        if (hello.MayBootstrap)
        {
            _hellos[hello.Self.Id] = hello;
            _abstaining.Remove(hello.Self.Id);
        }
        else if (hello.Group == default)
        {
            _abstaining[hello.Self.Id] = hello.Self;
        }
    }

    /// <summary>
    /// Returns the initial snapshot if all expected members have responded and this replica is the founder; otherwise null.
    /// </summary>
    public SnapshotMeta? TryBootstrap(Func<Guid> newGuid)
    {
        BlockingReason = null;
        var own = CreateHello();
        OnHello(own);
        if (Restores && !_settings.IsShard && AreAllEmpty
            && Expected.Where(IsAbstaining).Select(static member => member.Name).ToList() is [_, ..] abstaining)
        {
            BlockingReason =
                $"no member has the group, and these only wait to be added to it: {string.Join(", ", abstaining)}. "
                + "Remove bootstrap = join from their settings, and start them with empty storage.";
        }

        if (!MayBootstrap || Expected.Count < Math.Max(1, _settings.BootstrapExpect))
            return null;

        var members = new List<BootstrapHello>();
        foreach (var expected in Expected)
        {
            var member = _hellos.Values.FirstOrDefault(received => Is(received.Self, expected));
            if (member is null)
                return null;
            members.Add(member);
        }

        if (FindMisplacedRestore?.Invoke() is { } misplaced)
        {
            BlockingReason = misplaced;
            return null;
        }

        if (members.FindAll(static member => member.SupportedVersion < FeatureLevels.Previous) is [_, ..] outdated)
        {
            BlockingReason = FeatureLevels.DescribeOutdated(string.Join(", ", outdated.Select(static one => MemberNames.NameOf(one.Self))));
            return null;
        }

        var founding = new Founding(members.Select(member => member.Self.Id), _settings.Lease, _settings.Sessions);

        // A witness cannot build a restored state.
        var founder = Restores
            ? members.OrderBy(static member => member.Self.IsWitness).ThenBy(static member => member.Self.Id).First().Self.Id
            : founding.Founder;
        if (founder != Self.Id)
            return null;
        if (!Restores && members.Find(static member => member.Restores) is { } restoring)
        {
            BlockingReason =
                $"{MemberNames.NameOf(restoring.Self)} has restore-from, but {_settings.NodeName} does not, and would found an empty group. "
                + "Set restore-from on all members, or on none.";
            return null;
        }

        if (Restores && RestoreCheck.Disagreement(own, members) is { } disagreement)
        {
            BlockingReason = disagreement;
            return null;
        }

        if (_settings.CommitQuorum != 0 && members.Find(static member => member.Self.IsWitness) is { } witness)
        {
            BlockingReason = $"commit-quorum is {_settings.CommitQuorum}, but {MemberNames.NameOf(witness.Self)} is a witness. "
                + "Replace that node, or remove the setting.";
            return null;
        }

        foreach (var member in members)
            founding.Introduce(member.Self);

        if (founding.Configuration?.WithCommitQuorum(_settings.CommitQuorum) is { } configuration)
            return Restores
                ? BootstrapFromBackup(newGuid, configuration)
                : SnapshotMeta.Founding(new GroupId(LossCheckMark.Mark(newGuid(), isChecked: true), 0), configuration);
        var witnesses = members.Where(member => member.Self.IsWitness).Select(member => MemberNames.NameOf(member.Self));
        BlockingReason =
            $"{string.Join(", ", witnesses)} have started as witnesses, but there must be fewer witnesses than a quorum. "
            + $"Give all nodes the same list of members.";
        return null;
    }

    /// <summary>
    /// Returns the id and configuration of a restored group. The founder must then build its state; see
    /// <see cref="Recovery.SuccessorBuilder"/>.
    /// </summary>
    private SnapshotMeta? BootstrapFromBackup(Func<Guid> newGuid, Raft.Membership.Configuration configuration)
    {
        try
        {
            var point = _archived ?? RestorePoint.Peek(_settings.RestoreFrom, _settings.RestoreAtTime);
            var old = point.File.Group(_settings.Name).Header.Snapshot.Group;
            var group = new GroupId(BackupMark.Apply(LossCheckMark.Inherit(newGuid(), old), point.Id), GroupEpochs.AfterRestore(old.Epoch));
            return SnapshotMeta.Founding(group, configuration);
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or InvalidDataException or ArgumentException)
        {
            BlockingReason =
                $"the backup \"{_settings.RestoreFrom}\" can't be used: {exception.Message}"
                + (BackupUrl.IsUrl(_settings.RestoreFrom) || _settings.RestoreAtTime is not null
                    ? ""
                    : " Copy it to every member; see restore-from.");
            return null;
        }
    }

    /// <summary>A file is opened each time, because an operator may replace it. The search in an archive is too costly for that.</summary>
    private RestorePoint? TryOpen() => _settings.RestoreAtTime is { } time
        ? _archived ??= BackupMark.TryOpen(_settings.RestoreFrom, time)
        : BackupMark.TryOpen(_settings.RestoreFrom, time: null);

    private bool IsAbstaining(MemberAddress expected) => _abstaining.Values.Any(member => Is(member, expected));

    private bool HasNoGroup(MemberAddress expected) => IsAbstaining(expected) || _hellos.Values.Any(hello => Is(hello.Self, expected));

    // A list entry without a name, like a cluster node, identifies a member only by its address.
    private static bool Is(Member received, MemberAddress expected) =>
        MemberList.IsNameless(expected)
            ? MemberNames.AddressOf(received) == expected.Address
            : MemberNames.NameOf(received) == expected.Name;
}
