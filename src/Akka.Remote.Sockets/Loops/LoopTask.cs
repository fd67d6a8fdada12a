using Akka.Dispatch;

namespace Akka.Remote.Sockets.Loops;

/// <summary>A task that waits for an event loop.</summary>
/// <param name="Work">The task.</param>
/// <param name="Policy">The policy of a task that may be slow; null for one that always runs on a loop.</param>
internal readonly record struct LoopTask(IRunnable Work, InlinePolicy? Policy);
