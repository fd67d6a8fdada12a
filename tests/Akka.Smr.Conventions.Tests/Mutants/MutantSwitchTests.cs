using System.Runtime.Loader;
using Akka.Smr.Mutants;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Mutants;

/// <summary>Compiles and runs a source that contains its mutants.</summary>
public sealed class MutantSwitchTests
{
    private const string Source = """
        public static class Sample
        {
            private static int _sum;
            private static int Start { get; } = 1000;
            private static int Hundreds => 100;
            private static void Add(int amount) => _sum += amount;
            public static int Run()
            {
                Add(Start + Hundreds);
                Add(10);
                return _sum + 1;
            }
        }
        """;

    private static readonly Mutant[] Mutants =
    [
        Of("initializer", "= 1000", "= 2000"),
        Of("property", "Hundreds => 100", "Hundreds => 200"),
        Of("statement", "_sum += amount", "_sum -= amount"),
        Of("first", "Add(10)", "Add(20)"),
        Of("second", "_sum + 1", "_sum + 2"),
    ];

    [Theory]
    [InlineData(null, 1111)]
    [InlineData("initializer", 2111)]
    [InlineData("property", 1211)]
    [InlineData("statement", -1109)]
    [InlineData("first", 1121)]
    [InlineData("second", 1112)]
    public void Variable_selects_exactly_one_mutant(string? name, int expected)
    {
        var compilation = CSharpCompilation.Create(
            "Sample",
            [CSharpSyntaxTree.ParseText(MutantSwitch.Insert(Source, Mutants))],
            [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        using var image = new MemoryStream();
        Assert.True(compilation.Emit(image).Success);
        image.Position = 0;
        var run = new AssemblyLoadContext(null).LoadFromStream(image).GetType("Sample")!.GetMethod("Run")!;

        Environment.SetEnvironmentVariable(MutantSwitch.Variable, name);
        var result = run.Invoke(null, null);
        Environment.SetEnvironmentVariable(MutantSwitch.Variable, null);

        Assert.Equal(expected, result);
    }

    [Theory]
    [InlineData("int _sum", "long _sum")]
    [InlineData("int amount", "short amount")]
    [InlineData("Add(10);", "return 0; } static int Other() {")]
    public void Mutant_outside_one_body_is_refused(string text, string replacement) =>
        Assert.Throws<InvalidDataException>(() => MutantSwitch.Insert(Source, [Of("outside", text, replacement)]));

    private static Mutant Of(string name, string text, string replacement) => new(name, "rule", "file", text, replacement, []);
}
