using System.Buffers;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>A copy of <see cref="ScheduledWork.Changes"/> that outlives its command.</summary>
/// <param name="Bytes">The serialized changes; null if there are none.</param>
/// <param name="Payloads">The positions of the user's objects in those bytes, in order. Each follows its length.</param>
internal readonly record struct ChangeRecord(byte[]? Bytes, Range[]? Payloads)
{
    /// <summary>Returns the bytes with each of the user's objects replaced.</summary>
    public byte[] With(Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> replace)
    {
        var (result, copied) = (new ArrayBufferWriter<byte>(), 0);
        foreach (var payload in Payloads ?? [])
        {
            result.Write(Bytes.AsSpan(copied..(payload.Start.Value - sizeof(long))));
            ScheduledWorkCodec.Write(result, replace(Bytes.AsMemory(payload)).Span);
            copied = payload.End.Value;
        }

        result.Write(Bytes.AsSpan(copied));
        return result.WrittenSpan.ToArray();
    }
}
