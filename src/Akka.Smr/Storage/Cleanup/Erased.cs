using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Cleanup;

/// <summary>The result of an <see cref="EraserActor"/>, sent once to its parent.</summary>
/// <param name="Failure">The reason why some data may remain; null on success.</param>
internal sealed record Erased(string? Failure) : ILocalMessage;
