namespace Akka.Smr.Raft.Membership;

/// <summary>One member of a configuration.</summary>
/// <param name="Identity">The member id and storage id.</param>
/// <param name="Role">The member's role in the configuration.</param>
/// <param name="Kind">Full member or witness.</param>
/// <param name="Priority">Members of lower priority wait longer before they campaign. 0 to <see cref="MaxPriority"/>.</param>
/// <param name="Address">The address at which the host reaches the member. The core does not interpret it.</param>
internal sealed record Member(Identity Identity, MemberRole Role, MemberKind Kind = MemberKind.Full, byte Priority = 0, string Address = "")
{
    /// <summary>The highest priority.</summary>
    public const byte MaxPriority = 3;

    /// <summary>The member's id.</summary>
    public MemberId Id => Identity.Member;

    /// <summary>True for a voter of a simple configuration, or of the new half of a joint one.</summary>
    public bool IsIncomingVoter => (Role & MemberRole.Voter) != 0;

    /// <summary>True for a voter of the old half of a joint configuration.</summary>
    public bool IsOutgoingVoter => (Role & MemberRole.OutgoingVoter) != 0;

    /// <summary>True for a voter of either half.</summary>
    public bool IsVoter => (Role & (MemberRole.Voter | MemberRole.OutgoingVoter)) != 0;

    /// <summary>True for a witness, which stores no data.</summary>
    public bool IsWitness => Kind == MemberKind.Witness;
}
