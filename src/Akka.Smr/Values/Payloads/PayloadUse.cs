namespace Akka.Smr.Values.Payloads;

/// <summary>The purpose of a user's object, which determines what its serialization must preserve.</summary>
internal enum PayloadUse : byte
{
    /// <summary>A command or a query: it must mean the same on every node that reads it.</summary>
    Request = 0,

    /// <summary>
    /// A reply: equal values must produce the same bytes on every replica, regardless of which instances are shared in memory.
    /// </summary>
    Reply = 1,

    /// <summary>A part of the state: shared references are preserved, because a later command may modify the shared object.</summary>
    State = 2,
}
