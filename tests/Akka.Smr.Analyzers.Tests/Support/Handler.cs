namespace Akka.Smr.Analyzers.Tests.Support;

/// <summary>Wraps a few statements in a state machine.</summary>
internal static class Handler
{
    private const string Machine = """
        using System.Collections.Concurrent;
        using System.Collections.Immutable;
        using System.Diagnostics;
        using System.Globalization;
        using System.Security.Cryptography;
        using System.Text;
        using Akka.Actor;
        using Akka.Event;
        using Akka.Smr.StateMachines;

        public sealed record Do(string Text, decimal Amount, int Count, DateTime Time, double[] Numbers, Dictionary<string, int> Map);
        public sealed record Reply(object? Value);
        public enum Color { Red }

        public sealed class Machine : StateMachineActor
        {
            public static int Shared;
            public static int Kept { get; set; }
            public static readonly HashSet<string> Known = ["a"];
            public static readonly ConcurrentDictionary<string, string> Cache = new();
            private readonly Dictionary<string, int> _map = new();
            private readonly HashSet<string> _set = [];
            private readonly Random _random = new(5);
            private readonly List<string> _list = [];
            private readonly IActorRef _ref = ActorRefs.Nobody;
            private readonly ActorSystem _system = null!;
            private readonly TimeProvider _clock = TimeProvider.System;
            private readonly HttpClient _http = new();
            private string _text = "";

            public Machine()
            {
                Command<Do>(command =>
                {
        BODY
                });
                Snapshot(() => 0, _ => { });
            }
        }
        """;

    /// <summary>Creates a project with a command handler that contains these statements.</summary>
    public static UserProject Of(string statements) =>
        new(("Machine.cs", Machine.Replace(
            "BODY",
            statements.Contains("return", StringComparison.Ordinal) ? statements : statements + "\nreturn null;",
            StringComparison.Ordinal)));
}
