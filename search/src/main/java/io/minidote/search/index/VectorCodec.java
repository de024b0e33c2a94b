package io.minidote.search.index;

import io.minidote.search.schema.Definition;
import io.minidote.search.schema.VectorSpace;
import java.io.IOException;
import org.apache.lucene.codecs.Codec;
import org.apache.lucene.codecs.FilterCodec;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.store.IOContext;

/// Lucene's own format, with more dimensions and each field's parameters. It builds graphs only in
/// merges, so refreshes stay short. New vectors are searched exactly until then.
final class VectorCodec extends FilterCodec {

    private final Definition definition;

    VectorCodec(Definition definition) {
        super(Codec.getDefault().getName(), Codec.getDefault());
        this.definition = definition;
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

    private static final class Format extends KnnVectorsFormat {

        private static final KnnVectorsFormat PLAIN = new Lucene99HnswVectorsFormat();

        private final VectorSpace space;

        Format(VectorSpace space) {
            super(PLAIN.getName());
            this.space = space;
        }

        @Override
        public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
            var buildsGraph =
                    space.hasGraph() && state.context.context() == IOContext.Context.MERGE;
            return new Lucene99HnswVectorsFormat(
                            space.links(),
                            Math.min(
                                    space.efConstruction(),
                                    Lucene99HnswVectorsFormat.MAXIMUM_BEAM_WIDTH),
                            buildsGraph
                                    ? Lucene99HnswVectorsFormat.HNSW_GRAPH_THRESHOLD
                                    : Integer.MAX_VALUE)
                    .fieldsWriter(state);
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
