using Akka.Smr.Analyzers.Tests.Support;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>Tests how the compiler and the analyzer treat the calls of <c>Refuse</c> and <c>Fail</c>.</summary>
public sealed class RefusalCallTests
{
    [Theory]
    [InlineData("NAME(\"closed\")", "reason")]
    [InlineData("NAME($\"closed {kind}\")", "reason")]
    [InlineData("NAME(reason: \"closed\")", "reason")]
    [InlineData("NAME(new Text())", "reason")]
    [InlineData("NAME(kind)", "value")]
    [InlineData("NAME(\"closed\", \"It is late.\")", "value")]
    [InlineData("this.NAME(kind)", "value")]
    [InlineData("this.NAME(\"closed\")", "value")]
    [InlineData("this.NAME(new Text())", "value")]
    public void First_argument_is_the_reason_only_if_it_is_a_single_string_without_this(string call, string parameter)
    {
        var tree = CSharpSyntaxTree.ParseText(SourceWith(call), new CSharpParseOptions(LanguageVersion.Latest));
        var model = new UserProject().Compilation.AddSyntaxTrees(tree).GetSemanticModel(tree);

        var called = tree.GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>()
            .Select(invocation => model.GetSymbolInfo(invocation).Symbol).OfType<IMethodSymbol>()
            .Where(static method => method.Name is "Fail" or "Refuse");

        Assert.Equal([parameter, parameter], called.Select(static method => method.Parameters[0].Name));
    }

    [Theory]
    [InlineData("NAME(kind, Environment.NewLine)")]
    [InlineData("this.NAME(kind, Environment.NewLine)")]
    public async Task Refusal_with_a_value_is_no_finding(string call) =>
        Assert.Empty(await new UserProject(("Till.cs", SourceWith(call))).Compiles().Diagnostics());

    private static string SourceWith(string call) => $$"""
        using Akka.Smr.Aggregates;
        using Akka.Smr.StateMachines;

        class Text
        {
            public static implicit operator string(Text text) => "closed";
        }

        class Till : StateMachineActor<int>
        {
            public Till() : base(0) => Query<int>((_, kind) => {{call.Replace("NAME", "Fail", StringComparison.Ordinal)}});
        }

        class Order : Aggregate<int>
        {
            public Order() => Command<int>((_, kind) => {{call.Replace("NAME", "Refuse", StringComparison.Ordinal)}});
        }
        """;
}
