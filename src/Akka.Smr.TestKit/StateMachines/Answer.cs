namespace Akka.Smr.TestKit.StateMachines;

/// <summary>What a state machine says to a command or a query: a reply, or why it has failed.</summary>
internal readonly record struct Answer(object? Value, string? WhyNot)
{
    public bool IsFailure => WhyNot is not null;

    public static Answer Reply(object? value) => new(value, null);

    public static Answer Failure(string why) => new(null, why);

    public override string ToString() => IsFailure ? $"a failure (\"{WhyNot}\")" : Value?.ToString() ?? "nothing";
}
