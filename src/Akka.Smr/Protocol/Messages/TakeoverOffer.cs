namespace Akka.Smr.Protocol.Messages;

/// <summary>A member's answer to the question whether it would lead, and decide a command with its own code.</summary>
internal enum TakeoverOffer : byte
{
    /// <summary>It cannot run the command. A release that does not know the question also gives this answer.</summary>
    Declines = 0,

    Accepts = 1,

    /// <summary>It runs the command, but its node is shutting down.</summary>
    IsLeaving = 2,

    /// <summary>It has not answered, or cannot tell yet.</summary>
    Unknown = 3,
}
