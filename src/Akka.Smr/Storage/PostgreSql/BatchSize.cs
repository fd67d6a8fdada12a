namespace Akka.Smr.Storage.PostgreSql;

/// <summary>The size of a batch while requests are added to it.</summary>
internal readonly record struct BatchSize(int Requests, long Bytes)
{
    // A larger batch would delay the small writes in it for no gain.
    private const int MaxBytes = 4 << 20;
    private const int MaxRequests = 1024;

    public bool IsFull => Bytes >= MaxBytes || Requests >= MaxRequests;

    /// <summary>Returns the size with one more request.</summary>
    public BatchSize With(IReadOnlyList<RowChange> changes) => new(Requests + 1, Bytes + changes.Sum(static change => (long)change.Size));
}
