namespace Akka.Smr.Raft;

/// <summary>An observation that the host made about a peer outside the protocol.</summary>
internal enum PeerHintKind : byte
{
    /// <summary>The connection to the peer is lost. Its process has most likely died.</summary>
    Lost,

    /// <summary>The peer is temporarily unreachable.</summary>
    Unreachable,

    /// <summary>The peer is reachable again.</summary>
    Back,
}
