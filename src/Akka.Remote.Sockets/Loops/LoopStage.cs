namespace Akka.Remote.Sockets.Loops;

/// <summary>The stages of an event loop's round that run tasks, from the highest priority to the lowest.</summary>
internal enum LoopStage
{
    /// <summary>Mailbox runs of actors that do not block.</summary>
    Actors,

    /// <summary>Mailbox runs of actors with user code, which run only while no other actor waits.</summary>
    Handlers,

    /// <summary>One send for each connection that was written in this round.</summary>
    Sends,

    /// <summary>Disk flushes. They follow the sends, so that peers work in the meantime.</summary>
    Flushes,
}
