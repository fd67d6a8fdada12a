using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Cleanup;

/// <summary>From an <see cref="EraserActor"/> to its parent, once.</summary>
/// <param name="Failure">Why something may be left; null if nothing is.</param>
[ExtensionApi]
internal sealed record Erased(string? Failure) : ILocalMessage;
