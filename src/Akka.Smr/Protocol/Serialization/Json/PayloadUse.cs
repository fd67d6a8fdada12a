namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>What a user's object is for; it decides what of it counts.</summary>
internal enum PayloadUse : byte
{
    /// <summary>A command or a query: it must mean the same on every node that reads it.</summary>
    Request = 0,

    /// <summary>A reply: every replica makes the same bytes of equal values, however they are shared in its memory.</summary>
    Reply = 1,

    /// <summary>A part of a state: what is shared in it stays shared, for the next command may change it.</summary>
    State = 2,
}
