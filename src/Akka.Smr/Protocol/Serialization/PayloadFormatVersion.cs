namespace Akka.Smr.Protocol.Serialization;

/// <summary>In which form users' objects become bytes. A reply has the form of its command, so that all replicas make the same.</summary>
internal enum PayloadFormatVersion : byte
{
    /// <summary>The first one: what has no serializer of its own is Akka's JSON, which loses types and time zones. Every version reads it.</summary>
    First = 1,

    /// <summary>What has no serializer of its own is <see cref="Json.UserJson"/>. To be written only where every member reads it.</summary>
    Second = 2,
}
