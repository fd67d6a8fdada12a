namespace Akka.Smr.Raft.Messages;

/// <summary>The body of an <see cref="Envelope"/>. Bodies are immutable and are shared by sender, transport and receiver.</summary>
internal closed record Message;
