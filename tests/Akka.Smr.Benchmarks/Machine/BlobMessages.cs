namespace Akka.Smr.Benchmarks.Machine;

/// <summary>A message of the benchmarks' state machine. See <see cref="BlobSerializer"/>.</summary>
internal interface IBlobMessage;

/// <summary>A command that sets the bytes of a slot.</summary>
internal sealed record Write(int Slot, byte[] Bytes) : IBlobMessage;

/// <summary>
/// A command that fills a range of slots with the given number of bytes each. Every replica generates the bytes from the slot number.
/// </summary>
internal sealed record Fill(int FirstSlot, int Slots, int Bytes) : IBlobMessage;

/// <summary>A query for the bytes of a slot.</summary>
internal sealed record Read(int Slot) : IBlobMessage;

/// <summary>The bytes of a slot. Empty if the slot was never written.</summary>
internal sealed record Value(byte[] Bytes) : IBlobMessage;

/// <summary>A part of a snapshot, containing consecutive slots.</summary>
internal sealed record Piece(int FirstSlot, IReadOnlyList<byte[]> Slots) : IBlobMessage;
