using System.Buffers.Binary;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// The payload of <see cref="EntryKind.EffectAnswer"/>: the effect's id, little-endian, followed by the command that is its result.
/// </summary>
/// <param name="EffectId">The id of the effect.</param>
/// <param name="Command">The serialized command that the state machine receives as the result.</param>
internal readonly record struct EffectResult(WorkId EffectId, ReadOnlyMemory<byte> Command)
{
    public const int HeaderBytes = sizeof(long) + sizeof(int);

    public static byte[] Encode(WorkId effectId, ReadOnlySpan<byte> command)
    {
        var bytes = new byte[HeaderBytes + command.Length];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, effectId.Index);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(sizeof(long)), effectId.Ordinal);
        command.CopyTo(bytes.AsSpan(HeaderBytes));
        return bytes;
    }

    public static bool TryDecode(ReadOnlyMemory<byte> payload, out EffectResult result)
    {
        result = default;
        if (payload.Length <= HeaderBytes)
            return false;
        var bytes = payload.Span;
        var effectId = new WorkId(
            BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadInt32LittleEndian(bytes[sizeof(long)..]));
        result = new EffectResult(effectId, payload[HeaderBytes..]);
        return true;
    }
}
