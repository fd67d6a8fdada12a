using Akka.Smr.Analyzers.Tests.Support;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>A new overload of a released method makes a comment's reference ambiguous, and fails a build with warnings as errors.</summary>
public sealed class ReleasedNameTests
{
    private const string Source = """
        using Akka.Smr.Aggregates;
        using Akka.Smr.Aggregates.Testing;
        using Akka.Smr.Calls;
        using Akka.Smr.StateMachines;

        /// <summary>Calls <see cref="StateMachineBase.Fail"/>.</summary>
        class Till : StateMachineActor<int>
        {
            public Till() : base(0) => Query<int>((_, kind) => kind > 0 ? Fail("closed") : this.Fail(kind, Environment.NewLine));
        }

        /// <summary>Calls <see cref="Aggregate{TState}.Refuse"/>, as <see cref="AggregateTest.When"/> shows.</summary>
        class Order : Aggregate<int>
        {
            public Order() => Command<int>((_, kind) => kind > 0 ? Refuse("closed") : this.Refuse(kind, Environment.NewLine));
        }
        """;

    [Fact]
    public void Comments_refer_to_released_methods_without_their_parameters()
    {
        var options = new CSharpParseOptions(LanguageVersion.Latest, DocumentationMode.Diagnose);
        var compilation = new UserProject().Compilation.AddSyntaxTrees(CSharpSyntaxTree.ParseText(Source, options));

        Assert.DoesNotContain(compilation.GetDiagnostics(), static found => found.Severity >= DiagnosticSeverity.Warning);
    }

    [Fact]
    public async Task Refusal_with_a_value_is_no_finding() =>
        Assert.Empty(await new UserProject(("Till.cs", Source)).Compiles().Diagnostics());
}
