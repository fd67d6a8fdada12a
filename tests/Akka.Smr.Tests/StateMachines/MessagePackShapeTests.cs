using System.Reflection;
using System.Runtime.Loader;
using Akka.Smr.StateMachines.Schema;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

/// <summary>Describes types with the attributes of MessagePack 4. The tests reference version 2, so the source declares them.</summary>
public sealed class MessagePackShapeTests
{
    private const string Source = """
        using System;
        using MessagePack;

        [MessagePackObject, UnionTag(typeof(Work), 7), UnionTag<Goods>(3)] public interface IPosition { }
        [MessagePackObject, UnionTag("TRight", 0), UnionTag("TLeft", 1)] public struct Either<TLeft, TRight> { }
        [MessagePackObject(KeyNamingPolicy.CamelCase)] public class Goods : IPosition { public int UnitPrice; [Key("N")] public int Count; }
        [MessagePackObject(true)] public class Work : IPosition { public int Hours; }
        [MessagePackFormatter<object>] public class Money { public int Cents; }

        namespace MessagePack
        {
            public enum KeyNamingPolicy { None, CamelCase }
            public class KeyAttribute : Attribute { public KeyAttribute(string name) { } }
            public class MessagePackFormatterAttribute<T> : Attribute { }

            public class MessagePackObjectAttribute : Attribute
            {
                public MessagePackObjectAttribute(bool keyAsPropertyName = false) { }
                public MessagePackObjectAttribute(KeyNamingPolicy keyNamingPolicy) { }
            }

            [AttributeUsage(AttributeTargets.All, AllowMultiple = true)]
            public class UnionTagAttribute : Attribute
            {
                public UnionTagAttribute(Type caseType, int tag) { }
                public UnionTagAttribute(string caseTypeParameter, int tag) { }
            }

            [AttributeUsage(AttributeTargets.All, AllowMultiple = true)]
            public class UnionTagAttribute<T> : UnionTagAttribute { public UnionTagAttribute(int tag) : base(typeof(T), tag) { } }
        }
        """;

    private static readonly Assembly Contracts = Compile();

    [Theory]
    [InlineData("IPosition", "Union 3: Goods, 7: Work")]
    [InlineData("Either`2[Goods,Work]", "Union 0: Work, 1: Goods")]
    [InlineData("Goods", "Record \"unitPrice\" UnitPrice: int, \"N\" Count: int")]
    [InlineData("Work", "Record \"Hours\" Hours: int")]
    [InlineData("Money", "Opaque ")]
    public void Shape_has_the_tags_and_keys_that_MessagePack_4_stores(string type, string expected)
    {
        var opaque = new TypeShape(TypeShape.MessagePackPrefix, ShapeKind.Opaque, type);

        var shape = new MessagePackShapes(static part => part.Name).Describe(Contracts.GetType(type, throwOnError: true)!, opaque);

        Assert.Equal(expected, $"{shape.Kind} {string.Join(", ", shape.Members.Select(static member => $"{member.Name}: {member.Type}"))}");
    }

    private static Assembly Compile()
    {
        using var image = new MemoryStream();
        var result = CSharpCompilation.Create(
            "Contracts",
            [CSharpSyntaxTree.ParseText(Source)],
            [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary)).Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        image.Position = 0;
        return new AssemblyLoadContext("Contracts").LoadFromStream(image);
    }
}
