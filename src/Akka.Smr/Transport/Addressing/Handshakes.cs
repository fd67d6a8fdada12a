using Akka.Actor;
using Akka.Smr.Runtime.Names;
using Google.Protobuf;

namespace Akka.Smr.Transport.Addressing;

/// <summary>Reads and extends the first frame of a connection, which is Akka.Remote's <c>AkkaProtocolMessage</c>.</summary>
internal static class Handshakes
{
    // The path to the sender's advertised address and uid, and the fields of that address.
    private const int Instruction = 2;
    private const int HandshakeInfo = 2;
    private const int Origin = 1;
    private const int Uid = 2;
    private const int SystemName = 1;
    private const int Host = 2;
    private const int Port = 3;

    // Akka.Remote ignores these fields.
    private const int Intended = 140;
    private const int ShortPath = 141;

    /// <summary>Returns a node's address without its scheme, which differs between the layers of transport adapters.</summary>
    public static string NameOf(Address address)
    {
        var normalized = NodeAddress.Normalize(address);
        return $"{normalized.System}@{normalized.Host}:{normalized.Port}";
    }

    /// <summary>Adds the node for which the handshake is meant, unless that is null, and the offer to read short frames.</summary>
    public static ByteString Extend(ByteString frame, string? intended, bool offersShortPath)
    {
        using var bytes = new MemoryStream();
        frame.WriteTo(bytes);
        using (var output = new CodedOutputStream(bytes, leaveOpen: true))
        {
            if (intended is not null)
            {
                output.WriteTag(Intended, WireFormat.WireType.LengthDelimited);
                output.WriteString(intended);
            }

            if (offersShortPath)
            {
                output.WriteTag(ShortPath, WireFormat.WireType.Varint);
                output.WriteBool(true);
            }
        }

        return ByteString.CopyFrom(bytes.ToArray());
    }

    /// <summary>Returns the node for which a handshake is meant; null if its sender does not say.</summary>
    public static string? IntendedOf(ByteString frame) => Bytes(frame, Intended)?.ToStringUtf8();

    /// <summary>Returns true if the sender of a handshake reads short frames.</summary>
    public static bool OffersShortPath(ByteString frame) =>
        Read(frame, WireFormat.MakeTag(ShortPath, WireFormat.WireType.Varint), static input => input.ReadBool());

    /// <summary>Returns the node that has sent a handshake; null for any other frame.</summary>
    public static string? OriginOf(ByteString frame) => AddressOf(frame, "tcp") is { } address ? NameOf(address) : null;

    /// <summary>Returns the address that the sender of a handshake advertises, with the given scheme; null for any other frame.</summary>
    public static Address? AddressOf(ByteString frame, string scheme)
    {
        var origin = Bytes(Bytes(Bytes(frame, Instruction), HandshakeInfo), Origin);
        var port = Read<int?>(origin, WireFormat.MakeTag(Port, WireFormat.WireType.Varint), static input => input.ReadInt32());
        return Bytes(origin, SystemName) is { } system && Bytes(origin, Host) is { } host && port is not null
            ? new Address(scheme, system.ToStringUtf8(), host.ToStringUtf8(), port)
            : null;
    }

    /// <summary>Returns the uid of the actor system that has sent a handshake; null for any other frame.</summary>
    public static ulong? UidOf(ByteString frame) => Read<ulong?>(
        Bytes(Bytes(frame, Instruction), HandshakeInfo),
        WireFormat.MakeTag(Uid, WireFormat.WireType.Fixed64),
        static input => input.ReadFixed64());

    private static ByteString? Bytes(ByteString? message, int field) =>
        Read(message, WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited), static input => input.ReadBytes());

    private static T? Read<T>(ByteString? message, uint wanted, Func<CodedInputStream, T> read)
    {
        try
        {
            using var input = (message ?? ByteString.Empty).CreateCodedInput();
            for (var tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
            {
                if (tag == wanted)
                    return read(input);
                input.SkipLastField();
            }
        }
        catch (InvalidProtocolBufferException)
        {
            // Akka.Remote gets the frame, and reports it.
        }

        return default;
    }
}
