namespace Akka.Smr.Aggregates;

/// <summary>The answer of one aggregate in a read of a whole region.</summary>
/// <typeparam name="T">The type of the query's reply.</typeparam>
public sealed record AggregateReply<T>
{
    /// <summary>The aggregate's id.</summary>
    public required string Id { get; init; }

    /// <summary>The aggregate's version at the stamp.</summary>
    public AggregateVersion Version { get; init; }

    /// <summary>The reason if the query's handler has refused or thrown, or if the state is unreadable; otherwise null.</summary>
    public string? Refusal { get; init; }

    /// <summary>The query's reply.</summary>
    /// <exception cref="InvalidOperationException">The aggregate has refused the query. Check <see cref="Refusal"/> to skip it.</exception>
    public T Value
    {
        get => Refusal is null ? field : throw new InvalidOperationException($"The aggregate \"{Id}\" has refused the query: {Refusal}");
        init;
    } = default!;

    /// <summary>Prints the reply or the refusal.</summary>
    public override string ToString() =>
        $"AggregateReply {{ Id = {Id}, Version = {Version}, {(Refusal is null ? $"Value = {Value}" : $"Refusal = {Refusal}")} }}";
}
