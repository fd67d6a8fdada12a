namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>Handles the requests to a node process, one at a time. It is disposed when the node shuts down.</summary>
internal interface INode : IAsyncDisposable
{
    /// <summary>
    /// Returns the reply that <see cref="Verb"/> specifies. Throws <see cref="InvalidDataException"/> for a verb that this kind of node
    /// does not support.
    /// </summary>
    Task<object> Answer(NodeRequest request);
}
