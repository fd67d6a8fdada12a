using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft;

/// <summary>A command to append to the log.</summary>
/// <param name="Waiter">The host's id for the waiting caller. Each waiter gets exactly one outcome.</param>
/// <param name="Kind">The kind of the entry. No-op and configuration entries are reserved for the core.</param>
/// <param name="Payload">The payload, which must not be modified afterwards.</param>
internal readonly record struct Proposal(long Waiter, EntryKind Kind, ReadOnlyMemory<byte> Payload);
