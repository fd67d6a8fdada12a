namespace Akka.Smr.TestKit.StateMachines;

/// <summary>A state machine's result for a command or query: a reply or a failure message.</summary>
internal readonly record struct Answer(object? Value, string? FailureMessage)
{
    public bool IsFailure => FailureMessage is not null;

    public static Answer Reply(object? value) => new(value, null);

    public static Answer Failure(string message) => new(null, message);

    public override string ToString() => IsFailure ? $"a failure (\"{FailureMessage}\")" : Value?.ToString() ?? "nothing";
}
