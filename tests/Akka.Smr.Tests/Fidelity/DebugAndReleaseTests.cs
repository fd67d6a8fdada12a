using System.Runtime.Loader;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>
/// A Debug and a Release build of an application can share a group. Their code differs, and it decides which private fields are hashed.
/// </summary>
[Trait("Category", "Slow")]
public sealed class DebugAndReleaseTests : ActorSystemTest
{
    private const string Source = """
        using System;
        using System.Collections.Generic;
        using System.Diagnostics;
        using System.Linq;
        using Newtonsoft.Json;

        public sealed record Line(string Article, int Quantity)
        {
            public string Note { get { return field ?? ""; } init { field = value; } }
        }

        public sealed class Order
        {
            [JsonProperty] private readonly List<Line> _lines = new();
            [JsonProperty] private int? _sum;
            [JsonProperty] private int? _largest;
            [JsonProperty] private int _steps;
            private int _version;
            private string _name;

            public Order(int version) { _version = version; _name = "tea"; _lines.Add(new Line("tea", version) { Note = "green" }); }

            public int Version { get { return _version; } set { _version = value; } }

            public string Name { get => _name; set => _name = value ?? throw new ArgumentNullException(); }

            public int Sum { get { if (_sum is null) { _sum = _lines.Sum(line => line.Quantity); } return _sum.Value; } }

            public int Largest()
            {
                if (_largest == null)
                {
                    var largest = 0;
                    foreach (var line in _lines)
                        largest = Math.Max(largest, line.Quantity);
                    _largest = largest;
                }

                return _largest.Value;
            }

            public int Steps(int from)
            {
                if (_steps == 0)
                    for (var left = from; left > 1; left /= 2) { _steps++; }
                return _steps;
            }
        }

        public sealed class Asserting
        {
            [JsonProperty] private int? _twice;
            private int _count;

            public Asserting(int count) { (_count, Total) = (count, count); Twice(); }

            public int Total { get; set; }

            public int Count { get { Debug.Assert(_count >= 0); return _count; } set { _count = value; } }

            public int Twice() { Debug.Assert(Total >= 0); return _twice ??= 2 * Total; }
        }
        """;

    private static readonly Lazy<System.Reflection.Assembly> DebugBuild = new(static () => Build(OptimizationLevel.Debug, "DEBUG"));
    private static readonly Lazy<System.Reflection.Assembly> ReleaseBuild = new(static () => Build(OptimizationLevel.Release));

    [Fact]
    public void Both_builds_log_the_same_hashes()
    {
        var (debug, release) = (Hashes(Create(DebugBuild, "Order", 3)), Hashes(Create(ReleaseBuild, "Order", 3)));

        Assert.NotEqual(default, debug.Full);
        Assert.Equal((debug.Full, debug.Sample, debug.Summary), (release.Full, release.Sample, release.Summary));
        Assert.Equal(debug.Outline.ToArray(), release.Outline.ToArray());
    }

    [Theory]
    [InlineData("Order")]
    [InlineData("Asserting")]
    public void Follower_of_the_other_build_stops_only_for_another_state(string type)
    {
        foreach (var (leader, follower) in new[] { (DebugBuild, ReleaseBuild), (ReleaseBuild, DebugBuild) })
        {
            var logged = Hashes(Create(leader, type, 3));
            var (same, other) = (Create(follower, type, 3), Create(follower, type, 4));
            Assert.Equal((false, true), (HasherOf(same).Differs(logged, same, out _), HasherOf(other).Differs(logged, other, out _)));
        }
    }

    private static object Create(Lazy<System.Reflection.Assembly> build, string type, int value) =>
        Activator.CreateInstance(build.Value.GetType(type, throwOnError: true)!, value)!;

    private static System.Reflection.Assembly Build(OptimizationLevel level, params string[] symbols)
    {
        string[] needed = ["System.Private.CoreLib", "System.Runtime", "System.Collections", "System.Linq", "Newtonsoft.Json"];
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => needed.Contains(Path.GetFileNameWithoutExtension(path)))
            .Select(static path => MetadataReference.CreateFromFile(path));
        using var image = new MemoryStream();
        var result = CSharpCompilation.Create(
            "Orders",
            [CSharpSyntaxTree.ParseText(Source, new CSharpParseOptions(LanguageVersion.Latest, preprocessorSymbols: symbols))],
            references,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: level)).Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        image.Position = 0;
        return new AssemblyLoadContext($"{level}").LoadFromStream(image);
    }

    private StateHashes Hashes(object state) => HasherOf(state).WithSample(HasherOf(state).Of(state), state);

    private StateHasher HasherOf(object state) => new(state.GetType(), Sys.Serialization, new LossPolicy());
}
