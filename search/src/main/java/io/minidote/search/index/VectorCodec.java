package io.minidote.search.index;

import io.minidote.search.schema.Definition;
import io.minidote.search.schema.VectorSpace;
import java.io.IOException;
import org.apache.lucene.codecs.Codec;
import org.apache.lucene.codecs.FilterCodec;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.store.IOContext;

/// Lucene's own format, with more dimensions and each field's parameters. It builds graphs only in
/// merges, so refreshes stay short. New vectors are searched exactly until then.
final class VectorCodec extends FilterCodec {

    private static final String LACKS_GRAPH = "minidote.lacks-graph";

    private final Definition definition;
    private final GraphMemory memory;

    VectorCodec(Definition definition, GraphMemory memory) {
        super(Codec.getDefault().getName(), Codec.getDefault());
        this.definition = definition;
        this.memory = memory;
    }

    static boolean lacksGraph(SegmentCommitInfo segment) {
        return segment.info.getAttribute(LACKS_GRAPH) != null;
    }

    @Override
    public KnnVectorsFormat knnVectorsFormat() {
        return new PerFieldKnnVectorsFormat() {
            @Override
            public KnnVectorsFormat getKnnVectorsFormatForField(String id) {
                return new Format(definition.attributes().get(Integer.parseInt(id)).space());
            }
        };
    }

    private final class Format extends KnnVectorsFormat {

        private static final KnnVectorsFormat PLAIN = new Lucene99HnswVectorsFormat();

        private final VectorSpace space;

        Format(VectorSpace space) {
            super(PLAIN.getName());
            this.space = space;
        }

        @Override
        public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
            var buildsGraph =
                    space.hasGraph()
                            && state.context.context() == IOContext.Context.MERGE
                            && memory.reserve(
                                    state.segmentInfo.maxDoc()
                                            * GraphMemory.perDocument(definition));
            if (space.hasGraph() && !buildsGraph) {
                state.segmentInfo.putAttribute(LACKS_GRAPH, "true");
            }
            var flat = new Lucene99FlatVectorsFormat(Closeness.of(space));
            return new Lucene99HnswVectorsWriter(
                    state,
                    space.links(),
                    Math.min(space.efConstruction(), Lucene99HnswVectorsFormat.MAXIMUM_BEAM_WIDTH),
                    flat,
                    flat.fieldsWriter(state),
                    1,
                    null,
                    buildsGraph
                            ? Lucene99HnswVectorsFormat.HNSW_GRAPH_THRESHOLD
                            : Integer.MAX_VALUE);
        }

        @Override
        public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
            return PLAIN.fieldsReader(state);
        }

        @Override
        public int getMaxDimensions(String id) {
            return VectorSpace.MOST_DIMENSIONS;
        }
    }
}
