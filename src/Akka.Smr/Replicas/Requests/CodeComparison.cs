using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Upgrades;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Keeps a member that has offered a takeover from passing leadership back to the code whose decision it cannot apply. It keeps a message
/// of that decision, and asks each candidate about it. So the restriction ends with this member's restart, or with a rollback.
/// </summary>
internal sealed class CodeComparison(IReplicaIncarnation incarnation, VersionNegotiator versions)
{
    /// <summary>The number of its questions. Those of signatures are positive, and those of takeovers are negative.</summary>
    public const long Number = 0;

    private readonly ReplicaContext _host = incarnation.Host;

    // The time of each member's last answer, if that was an objection.
    private readonly Dictionary<Identity, TimeSpan> _objectedAt = [];

    /// <summary>A leader's message that this member cannot apply; empty unless it has offered a takeover.</summary>
    public ReadOnlyMemory<byte> Sample { get; set; }

    /// <summary>Asks a member about the sample. The answer precedes that to any later message.</summary>
    public void Ask(Identity member)
    {
        if (Sample.IsEmpty)
            return;
        var question = new CheckCommandSupport(incarnation.Core.Group, Number, Sample) { Version = versions.ActiveVersion };
        _host.Peers.Tell(member, question, _host.Me);
    }

    public void Record(CommandSupportResponse response)
    {
        if (response.Objection.Length > 0)
            _objectedAt[response.From] = _host.Clock;
        else
            _objectedAt.Remove(response.From);
    }

    /// <summary>Returns true if the member would keep leadership. With a sample, that needs a recent <see cref="Ask"/>.</summary>
    public bool AllowsTransferTo(Identity member) => AdmissionRules.AllowsTransfer(
        hasOffered: !Sample.IsEmpty,
        targetObjectsToo: _objectedAt.TryGetValue(member, out var at) && _host.Clock - at < _host.Settings.Raft.ElectionTimeoutMax);
}
