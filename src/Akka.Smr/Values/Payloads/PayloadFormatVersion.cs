namespace Akka.Smr.Values.Payloads;

/// <summary>
/// The serialization format of user objects. A reply uses the format of its command, so that all replicas produce the same bytes.
/// </summary>
internal enum PayloadFormatVersion : byte
{
    /// <summary>
    /// Objects without their own serializer use Akka.NET's JSON, which loses types and time zones. Every version reads this format.
    /// </summary>
    First = 1,

    /// <summary>Objects without their own serializer use <see cref="Json.UserJson"/>. Written only if every member can read it.</summary>
    Second = 2,

    /// <summary>
    /// The second format without <see cref="Json.Contracts.UnsetMembers"/>, so that adding an optional property does not change the bytes.
    /// It has the same tags, and every reader of the second format reads it. The outputs of checked entries use it; proxies never do.
    /// </summary>
    Third = 3,

    /// <summary>
    /// The second format with every member, so that stored values do not depend on their declarations. Every reader of the second format
    /// reads it. The outputs of strict entries use it, and so do all bytes that a single node chooses.
    /// </summary>
    Fourth = 4,
}
