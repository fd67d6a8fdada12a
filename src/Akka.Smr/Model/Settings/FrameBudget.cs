using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Computes the sizes that fit in a remoting frame. Akka.NET logs and drops an oversized message while the connection stays up, so every
/// message size must be limited in advance.
/// </summary>
/// <param name="FrameBytes">The maximum size of a message on the wire.</param>
internal readonly record struct FrameBudget(long FrameBytes)
{
    /// <summary>The HOCON key of the frame size.</summary>
    public const string Key = "akka.remote.dot-netty.tcp.maximum-frame-size";

    /// <summary>Akka.NET's default frame size.</summary>
    public const int DefaultFrameBytes = 128_000;

    /// <summary>
    /// The maximum envelope size: the paths of receiver and sender with their host names, the serializer id, and the fixed part of the
    /// plugin's message.
    /// </summary>
    public const int EnvelopeBytes = 4096;

    /// <summary>The overhead of a request or reply, in addition to its payload.</summary>
    public const int BytesPerRequest = 24;

    /// <summary>
    /// The overhead of a log entry, in addition to its payload: index, term, kind, cluster time, checksum and their tags.
    /// </summary>
    public const int BytesPerEntry = 64;

    /// <summary>The size of the fixed header of a command in a session.</summary>
    private const int SessionHeaderBytes = 64;

    /// <summary>The bytes available for the plugin's content.</summary>
    public long AvailableBytes => FrameBytes - EnvelopeBytes;

    /// <summary>Returns the budget of an actor system; null if it does not use remoting.</summary>
    public static FrameBudget? Of(ExtendedActorSystem system)
    {
        if (system.Provider.DefaultAddress.Host is null)
            return null;
        return system.Settings.Config.GetByteSize(Key, null) is { } bytes ? new FrameBudget(bytes) : null;
    }

    /// <summary>Returns an upper bound on the size of a serialized message. Without remoting, that is Akka.NET's default frame.</summary>
    public static int MaxMessageBytes(Config config) =>
        (int)Math.Clamp(config.GetByteSize(Key, null) ?? DefaultFrameBytes, 1, Array.MaxLength);

    /// <summary>Returns the size of the largest command that fits in an append with a single entry.</summary>
    public int LargestCommand(SessionOptions sessions) =>
        (int)Math.Clamp(AvailableBytes - BytesPerEntry - SessionHeaderBytes - sessions.MaxNameBytes, 0, 1 << 30);

    /// <summary>Returns the size of a command in the log, including its session header.</summary>
    public static int WithSession(int commandBytes, SessionOptions sessions) =>
        (int)Math.Min(int.MaxValue, (long)commandBytes + SessionHeaderBytes + sessions.MaxNameBytes);
}
