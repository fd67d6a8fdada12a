namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>Replies that are not the state. The nested types have the members of the libraries that they name.</summary>
public static class Replies
{
    public interface IReason;

    public static DomainModel Anonymous => OfReplies("anonymous-reply", step => new { Id = "one", Total = step }, reply => $"{reply}");

    public static DomainModel Lookup => OfReplies(
        "lookup-reply", step => Enumerable.Range(1, step).ToLookup(i => i % 2), lookup => Join(lookup[1])) with
    {
        Expected = Verdict.Refused,
    };

    public static DomainModel Functional => OfReplies(
        "functional-result",
        step => step % 2 == 0 ? CSharpFunctionalExtensions.Result.Failure<int>("taken") : CSharpFunctionalExtensions.Result.Success(step),
        result => $"{result}");

    public static DomainModel ThrowingValue => OfReplies(
        "result-with-throwing-value", step => step % 2 == 0 ? Outcome.Fail("taken") : Outcome.Ok(step),
        outcome => outcome.Reasons is [var reason] ? $"{reason}" : $"{outcome.Value}");

    public static DomainModel PrivateUnion => OfReplies(
        "result-with-private-fields", step => step % 2 == 0 ? new Either("taken") : new Either(step), either => $"{either}") with
    {
        Expected = Verdict.Refused,
    };

    public sealed record Failure(string Message, object? AttemptedValue) : IReason;

    /// <summary>Has the shape of FluentResults' result.</summary>
    public sealed class Outcome
    {
        private int _value;

        public List<IReason> Reasons { get; } = [];

        public int Value
        {
            get => Reasons is [] ? _value : throw new InvalidOperationException("The result has failed.");
            private set => _value = value;
        }

        public static Outcome Ok(int value) => new() { Value = value };

        public static Outcome Fail(string message) => new() { Reasons = { new Failure(message, 7) } };
    }

    /// <summary>Has the shape of ErrorOr's result.</summary>
    public readonly struct Either
    {
        private readonly int _value;
        private readonly string? _error;

        public Either(int value) => _value = value;

        public Either(string error) => _error = error;

        public bool IsError => _error is not null;

        public int Value => _value;

        public override string ToString() => _error ?? $"{_value}";
    }
}
