using System.Buffers.Binary;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines;

/// <summary>The payload of <see cref="EntryKind.MachineVersion"/>: the version that is active from this entry on, little-endian.</summary>
internal static class VersionChange
{
    public static byte[] Encode(int version)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, version);
        return bytes;
    }

    public static bool TryDecode(ReadOnlySpan<byte> payload, out int version) =>
        BinaryPrimitives.TryReadInt32LittleEndian(payload, out version) && payload.Length == sizeof(int) && version > 0;
}
